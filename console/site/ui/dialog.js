import { h } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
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
 * @property {boolean} [isDangerous]
 * @property {boolean} [isIncomplete]
 * @property {boolean} [isWide]
 * @property {View} [more] other buttons
 */

/** @param {DialogProps} props */
function Dialog({ title, content, verb, act, onClose, isDangerous, isIncomplete, isWide, more }) {
  const element = useRef(/** @type {HTMLDialogElement | null} */ (null));
  const action = useAction();
  useLayoutEffect(() => element.current?.showModal(), []);
  // Closing it first returns the focus to where it was.
  const close = () => element.current?.close();
  const submit = () => action.run(() => act?.().then(close));
  return html`<dialog ref=${element} class=${isWide ? 'wide' : ''} aria-label=${title} onClose=${onClose}>
    <form onSubmit=${onSubmit(submit)}>
      <h2>${title}</h2>
      ${content} ${failure(action.error)}
      <footer class="row">
        ${more}<span class="grow"></span>${button(verb ? 'Cancel' : 'Close', close)}
        ${verb && html`<button class=${isDangerous ? 'danger' : 'primary'} disabled=${isIncomplete} aria-busy=${action.busy}>${verb}</button>`}
      </footer>
    </form>
  </dialog>`;
}

/**
 * A modal form.
 * @param {DialogProps} props
 */
export const dialog = (props) => h(Dialog, props);
