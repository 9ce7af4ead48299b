// Work on many items that the page does, with its progress.
import { useEffect, useRef, useState } from 'preact/hooks';
import { useGuard } from '../ui/edits.js';
import { counted } from '../ui/format.js';
import { useAction } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { bar, button, failure, notice } from '../ui/parts.js';

/** @import {Control} from './batches.js' */

/**
 * The work stops when the user says so or leaves the page.
 * @param {string} name such as "import"
 * @param {string} participle what happens to an item, such as "written"
 */
export function useProgress(name, participle) {
  const action = useAction();
  const abort = useRef(new AbortController());
  const [done, setDone] = useState(0);
  const [expected, setExpected] = useState(0);
  const [outcome, setOutcome] = useState(/** @type {View} */ (undefined));
  useEffect(() => () => abort.current.abort(), []);
  useGuard({
    isUnsaved: () => action.busy,
    scope: 'page',
    question: {
      title: `Stop the ${name}?`,
      text: 'It stops if you leave this page.',
      stay: 'Stay',
      leave: 'Stop and leave',
    },
  });
  /** @type {(work: (control: Control) => Promise<View>, items?: number) => Promise<void>} */
  const start = (work, items = 0) =>
    action.run(async () => {
      abort.current = new AbortController();
      setDone(0);
      setExpected(items);
      setOutcome(undefined);
      setOutcome(await work({ signal: abort.current.signal, onProgress: setDone }));
    });
  const soFar = `${counted(done, 'item')} ${participle} so far.`;
  const view = action.busy
    ? html`<div class="row progress" role="status">
        ${soFar} ${expected > 0 && bar(done / expected, soFar)} ${button('Stop', () => abort.current.abort())}
      </div>`
    : [
        outcome,
        failure(action.error),
        // A call that got no answer may have been carried out.
        action.error !== undefined &&
          notice(`The ${name} is incomplete: at least ${counted(done, 'item')} ${participle}.`, 'warn'),
      ];
  return { start, view, busy: action.busy, clear: () => action.run(() => setOutcome(undefined)) };
}
