// Fields that edit the members of one object.
import { html } from './html.js';
import { button, checkbox, field, input, select } from './parts.js';

/**
 * The names of the members of D that have the type T.
 * @template D, T
 * @typedef {{[K in keyof D]: D[K] extends T ? K : never}[keyof D]} Member
 */

/**
 * @template D
 * @param {D} draft
 * @param {(draft: D) => void} onChange
 */
export function formOf(draft, onChange) {
  const set = (/** @type {keyof D} */ name) => (/** @type {unknown} */ value) => onChange({ ...draft, [name]: value });
  /** @type {(label: string, name: Member<D, string>, attributes?: import('preact').InputHTMLAttributes) => View} */
  const text = (label, name, attributes) => field(label, input(String(draft[name]), set(name), attributes));
  return {
    set,
    text,
    /** @type {(label: string, name: Member<D, string>, more?: {required?: boolean, max?: number, placeholder?: string}) => View} */
    number: (label, name, more) => text(label, name, { type: 'number', min: 1, ...more }),
    /** @type {(label: string, name: Member<D, string>, rows: number) => View} */
    lines: (label, name, rows) =>
      field(
        label,
        html`<textarea rows=${rows} spellcheck=${false} value=${draft[name]}
          onInput=${(/** @type {{target: HTMLTextAreaElement}} */ event) => set(name)(event.target.value)}></textarea>`,
      ),
    /** @type {(label: string, name: Member<D, string>, options: Record<string, string>) => View} */
    select: (label, name, options) => field(label, select(String(draft[name]), set(name), Object.entries(options))),
    /** @type {(label: string, name: Member<D, boolean>) => View} */
    checkbox: (label, name) => checkbox(label, Boolean(draft[name]), set(name)),
  };
}

/** @param {View[]} controls */
export const fields = (...controls) => html`<div class="fields">${controls}</div>`;

/** @param {View} text */
export const hint = (text) => html`<p class="hint">${text}</p>`;

/**
 * Shows each member of a list with what changes it, and with its button Remove.
 * @template T
 * @param {T[]} list
 * @param {(list: T[]) => void} onChange
 * @param {(member: T, change: (member: T) => void, remove: View, at: number) => View} show
 */
export const eachOf = (list, onChange, show) =>
  list.map((member, at) =>
    show(
      member,
      (changed) => onChange(list.with(at, changed)),
      button('Remove', () => onChange(list.toSpliced(at, 1))),
      at,
    ),
  );
