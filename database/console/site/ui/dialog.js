import { h, render } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { ask, DISCARD, isAsking, settle, useGuard } from './edits.js';
import { useAction } from './hooks.js';
import { html } from './html.js';
import { button, failure, onSubmit } from './parts.js';

/**
 * @typedef {object} DialogProps
 * @property {string} title
 * @property {View} content
 * @property {string} [verb] names the button that acts; without it the dialog only shows
 * @property {(left: AbortSignal) => Promise<unknown>} [act] the dialog closes after it, or shows its error. Once the
 *   user has left the dialog, it must not change the address
 * @property {() => void} onClose
 * @property {boolean} [isEdited] whether closing would lose something; by default, whether a field has changed
 * @property {boolean} [isDangerous]
 * @property {boolean} [isIncomplete]
 * @property {boolean} [isWide]
 * @property {View} [more] other buttons
 */

/** @type {import('./edits.js').Question} */
const LEAVE_RUNNING = {
  title: 'Leave before the server has answered?',
  text: 'What has been sent may still take effect. If it fails, this tab shows the error.',
  stay: 'Wait',
  leave: 'Leave',
};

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

/**
 * Shows the error of a dialog that the user has left, on whichever page, until it is dismissed.
 * @param {string} title
 * @param {unknown} error
 */
function reportLate(title, error) {
  const all = document.querySelector('.late') ?? document.body.appendChild(document.createElement('div'));
  all.className = 'late';
  const element = all.appendChild(document.createElement('div'));
  render(
    html`<div class="card padded">
      <strong>${title}: not completed</strong>${failure(error)}${button('Dismiss', () => element.remove())}
    </div>`,
    element,
  );
}

/**
 * @param {{title: string, act: (left: AbortSignal) => Promise<unknown>, close: () => void}} work
 * @param {AbortSignal} left
 */
async function carryOut({ title, act, close }, left) {
  try {
    await act(left);
  } catch (error) {
    if (left.aborted) {
      return reportLate(title, error);
    }
    settle(LEAVE_RUNNING, false);
    throw error;
  }
  if (!left.aborted) {
    settle(LEAVE_RUNNING, true);
    close();
  }
}

/** @param {DialogProps} props */
function Dialog({ title, content, verb, act, onClose, isEdited, isDangerous, isIncomplete, isWide, more }) {
  const element = useRef(/** @type {HTMLDialogElement | null} */ (null));
  const atFirst = useRef('');
  const isClosed = useRef(false);
  const left = useRef(new AbortController());
  const focused = useRef(/** @type {HTMLElement | null} */ (null));
  const action = useAction();
  const question = action.busy ? LEAVE_RUNNING : DISCARD;
  const isUnsaved = () =>
    !isClosed.current && (action.busy || (isEdited ?? entries(element.current) !== atFirst.current));
  useGuard({ isUnsaved, scope: 'dialog', question });
  const close = () => {
    if (element.current && !isClosed.current) {
      isClosed.current = true;
      element.current.close(); // This returns the focus to where it was.
      onClose();
    }
  };
  const leave = useRef(() => {});
  leave.current = () => (isUnsaved() ? ask(question).then((discards) => discards && close()) : close());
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
    return () => {
      removeEventListener('keydown', onKey, true);
      left.current.abort();
      settle(LEAVE_RUNNING, true); // Its action has led to another page.
    };
  }, []);
  useLayoutEffect(() => void (action.busy || focused.current?.focus()), [action.busy]);
  // The browser has closed it, as a phone's Back does.
  const reopen = () => isClosed.current || (element.current?.showModal(), leave.current());
  const submit = () =>
    act &&
    action.run(async () => {
      // The fields are inert meanwhile: what was typed into them would not be saved.
      focused.current = /** @type {HTMLElement | null} */ (document.activeElement);
      /** @type {HTMLElement | null | undefined} */ (element.current?.querySelector('[type=submit]'))?.focus();
      await carryOut({ title, act, close }, left.current.signal);
    });
  return html`<dialog ref=${element} class=${isWide ? 'wide' : ''} aria-label=${title} onClose=${reopen}>
    <form onSubmit=${onSubmit(submit)} onInvalidCapture=${reveal}>
      <h2>${title}</h2>
      <div class="contents" inert=${action.busy}>${content}</div>
      <footer>
        ${failure(action.error)}
        <div class="row">
          <span class="contents" inert=${action.busy}>${more}</span><span class="grow"></span>${button(verb ? 'Cancel' : 'Close', () => leave.current())}
          ${verb && html`<button type="submit" class=${isDangerous ? 'danger' : 'primary'} disabled=${isIncomplete} aria-busy=${action.busy}>${verb}</button>`}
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
