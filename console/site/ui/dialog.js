import { h } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { ask, DISCARD, isAsking, useGuard } from './edits.js';
import { useAction } from './hooks.js';
import { html } from './html.js';
import { button, failure, onSubmit } from './parts.js';

/**
 * @typedef {object} DialogProps
 * @property {string} title
 * @property {View} content
 * @property {string} [verb] names the button that acts; without it the dialog only shows
 * @property {() => Promise<unknown>} [act] the dialog closes after it, or shows its error
 * @property {() => void} onClose
 * @property {boolean} [isEdited] whether closing would lose something; by default, whether a field has changed
 * @property {boolean} [isDangerous]
 * @property {boolean} [isIncomplete]
 * @property {boolean} [isWide]
 * @property {View} [more] other buttons
 */

/** @param {HTMLDialogElement | null} element */
const entries = (element) =>
  JSON.stringify(
    [.../** @type {NodeListOf<HTMLInputElement>} */ (element?.querySelectorAll('input, select, textarea') ?? [])].map(
      (control) => [control.value, control.checked],
    ),
  );

/**
 * A browser cannot point at a wrong field in a closed section.
 * @param {{target: Element}} event
 */
const reveal = ({ target }) => target.closest('details')?.setAttribute('open', '');

/** @param {DialogProps} props */
function Dialog({ title, content, verb, act, onClose, isEdited, isDangerous, isIncomplete, isWide, more }) {
  const element = useRef(/** @type {HTMLDialogElement | null} */ (null));
  const atFirst = useRef('');
  const isClosed = useRef(false);
  const action = useAction();
  const isUnsaved = () => !isClosed.current && (isEdited ?? entries(element.current) !== atFirst.current);
  useGuard({ isUnsaved, scope: 'dialog', question: DISCARD });
  const close = () => {
    if (element.current && !isClosed.current) {
      isClosed.current = true;
      element.current.close(); // This returns the focus to where it was.
      onClose();
    }
  };
  const leave = useRef(() => {});
  leave.current = () => (isUnsaved() ? ask(DISCARD).then((discards) => discards && close()) : close());
  useLayoutEffect(() => {
    element.current?.showModal();
    atFirst.current = entries(element.current);
    // A page can refuse the browser's own reaction to Escape only once in a row.
    const onKey = (/** @type {KeyboardEvent} */ event) => {
      if (event.key === 'Escape' && !event.isComposing && !isAsking()) {
        event.preventDefault();
        leave.current();
      }
    };
    addEventListener('keydown', onKey, true);
    return () => removeEventListener('keydown', onKey, true);
  }, []);
  // The browser has closed it, as a phone's Back does.
  const reopen = () => isClosed.current || (element.current?.showModal(), leave.current());
  const submit = () => action.run(() => act?.().then(close));
  return html`<dialog ref=${element} class=${isWide ? 'wide' : ''} aria-label=${title} onClose=${reopen}>
    <form onSubmit=${onSubmit(submit)} onInvalidCapture=${reveal}>
      <h2>${title}</h2>
      ${content}
      <footer>
        ${failure(action.error)}
        <div class="row">
          ${more}<span class="grow"></span>${button(verb ? 'Cancel' : 'Close', () => leave.current())}
          ${verb && html`<button class=${isDangerous ? 'danger' : 'primary'} disabled=${isIncomplete} aria-busy=${action.busy}>${verb}</button>`}
        </div>
      </footer>
    </form>
  </dialog>`;
}

/**
 * A modal form. It asks before it drops what was entered.
 * @param {DialogProps} props
 */
export const dialog = (props) => h(Dialog, props);
