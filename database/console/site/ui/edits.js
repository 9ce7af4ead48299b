// What the user has begun and not finished. Nothing of it is dropped without a question.
import { render } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { html } from './html.js';
import { button } from './parts.js';

/** @typedef {{title: string, text: string, stay: string, leave: string}} Question */
/**
 * @typedef {object} Edit
 * @property {() => boolean} isUnsaved
 * @property {'dialog' | 'page' | 'tab'} scope what the edit ends with
 * @property {Question} question
 */

/** @type {Question} */
export const DISCARD = {
  title: 'Discard your changes?',
  text: 'They have not been saved.',
  stay: 'Keep editing',
  leave: 'Discard',
};

/** @type {Set<Edit>} */
const edits = new Set();
/** @type {Promise<boolean> | undefined} */
let openQuestion;
/** @type {{question: Question, answer: (leaves: boolean) => void} | undefined} */
let asked;

addEventListener('beforeunload', (event) => [...edits].some((edit) => edit.isUnsaved()) && event.preventDefault());

/**
 * Returns the function that ends the guard.
 * @param {Edit} edit
 */
export function guard(edit) {
  edits.add(edit);
  return () => void edits.delete(edit);
}

/**
 * Guards an edit for as long as its component is shown.
 * @param {Edit} edit
 */
export function useGuard(edit) {
  const latest = useRef(edit);
  latest.current = edit;
  useLayoutEffect(
    () =>
      guard({
        scope: edit.scope,
        isUnsaved: () => latest.current.isUnsaved(),
        get question() {
          return latest.current.question;
        },
      }),
    [],
  );
}

export const isAsking = () => openQuestion !== undefined;

/**
 * Answers a question that events have overtaken, if it is open.
 * @param {Question} question
 * @param {boolean} leaves
 */
export const settle = (question, leaves) => asked?.question === question && asked.answer(leaves);

/**
 * Returns whether the user chooses to leave. Escape stays.
 * @param {Question} question
 */
export function ask(question) {
  const { title, text, stay, leave } = question;
  openQuestion ??= new Promise((resolve) => {
    const element = document.body.appendChild(document.createElement('dialog'));
    const answer = (/** @type {boolean} */ leaves) => {
      element.close();
      element.remove();
      openQuestion = asked = undefined;
      resolve(leaves);
    };
    asked = { question, answer };
    element.role = 'alertdialog';
    element.ariaLabel = title;
    element.oncancel = () => answer(false);
    // Left to the browser, Escape could also close the dialog below.
    element.addEventListener('keydown', (event) => event.key === 'Escape' && (event.preventDefault(), answer(false)));
    render(
      html`<form>
        <h2>${title}</h2>
        <p>${text}</p>
        <div class="row">
          <span class="grow"></span>${button(stay, () => answer(false))}${button(leave, () => answer(true), { kind: 'danger' })}
        </div>
      </form>`,
      element,
    );
    element.showModal();
  });
  return openQuestion;
}

/** @param {Edit['scope'][]} scopes */
async function mayEnd(scopes) {
  const unsaved = [...edits].findLast((edit) => scopes.includes(edit.scope) && edit.isUnsaved());
  return !unsaved || ask(unsaved.question);
}

export const mayLeavePage = () => mayEnd(['dialog', 'page']);

/**
 * Changes the key and loads the console again, which leaves nothing of the last key's data in it.
 * @param {() => unknown} changeKey
 */
export async function restart(changeKey) {
  if (await mayEnd(['page', 'tab'])) {
    await changeKey();
    edits.clear();
    location.reload();
  }
}
