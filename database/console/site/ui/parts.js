// The small parts that pages are made of.
import { ApiError } from '../api/client.js';
import { visible, words } from './format.js';
import { html } from './html.js';

/** @import {Loaded} from './hooks.js' */
/** @typedef {'good' | 'warn' | 'bad' | 'plain'} Tone */

/** @param {View} title @param {View} [subtitle] @param {View} [actions] */
export const heading = (title, subtitle, actions) =>
  html`<header class="heading">
    <div><h1>${title}</h1>${subtitle && html`<p class="muted">${subtitle}</p>`}</div>
    <div class="row">${actions}</div>
  </header>`;

/** @param {View} title @param {View} content @param {View} [actions] */
export const card = (title, content, actions) =>
  html`<section class="card">
    <header><h2>${title}</h2><div class="row">${actions}</div></header>
    ${content}
  </section>`;

/** @param {View} text @param {Tone} tone */
export const badge = (text, tone) => html`<span class="badge ${tone}">${text}</span>`;

/** @type {Record<string, Tone>} */
const TONES = {
  ACTIVE: 'good',
  AVAILABLE: 'good',
  DONE: 'good',
  ENABLED: 'good',
  DISABLED: 'plain',
  CANCELLED: 'plain',
  FAILED: 'bad',
};

/** @param {string} state a constant of the API */
export const status = (state) => badge(words(state), TONES[state] ?? 'warn');

/** @param {string} label @param {View} value @param {View} [note] @param {Tone} [tone] */
export const figure = (label, value, note, tone = 'plain') =>
  html`<div class="figure ${tone}"><span>${label}</span><strong>${value}</strong><small>${note}</small></div>`;

/** @param {[string, View][]} pairs */
export const facts = (pairs) =>
  html`<dl class="facts">${pairs.map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;

/**
 * The manual opens in another tab, so that the page keeps what was typed.
 * @param {string} page its path below docs, without `.md`
 * @param {View} [label]
 */
export const manualLink = (page, label = 'Manual') =>
  html`<a class="manual" href="/console/manual/${page}" target="_blank">${label}</a>`;

/** @param {View} text */
export const empty = (text) => html`<p class="empty">${text}</p>`;

/** @param {View} text @param {Tone} [tone] */
export const notice = (text, tone = 'plain') => html`<p class="notice ${tone}" role="status">${text}</p>`;

/** @param {unknown} error */
export function failure(error) {
  if (error === undefined) {
    return undefined;
  }
  const type = error instanceof ApiError && error.type.endsWith('Exception') && error.type !== error.message;
  return html`<p class="notice bad" role="alert">
    ${type && html`<strong>${error.type}: </strong>`}${visible(error instanceof Error ? error.message : String(error), 2000)}
  </p>`;
}

export const outOfDate = () => notice('What follows is the last answer, and may be out of date.', 'warn');

/**
 * Shows what is being loaded. After a failed reload it shows the error above the last value.
 * @template T
 * @param {Loaded<T>} loaded
 * @param {(value: T) => View} show
 */
export function shown({ value, error }, show) {
  if (value === undefined) {
    return failure(error) ?? html`<p class="empty loading" aria-busy="true">Loading…</p>`;
  }
  return html`${failure(error)}${error !== undefined && outOfDate()}${show(value)}`;
}

/**
 * Shows a module that is being loaded. A browser does not ask again for one that has failed, until it reloads.
 * @template T
 * @param {Loaded<T>} module
 * @param {(value: T) => View} show
 */
export const shownModule = (module, show) =>
  module.error === undefined
    ? shown(module, show)
    : html`${failure(`The server at ${location.host} did not send this page.`)}
      <div class="row">${button('Reload', () => location.reload())}</div>`;

/**
 * A disabled button keeps the focus, so that the keyboard's place is not lost.
 * @param {View} label
 * @param {() => unknown} onClick
 * @param {{kind?: 'primary' | 'danger' | 'link', disabled?: boolean}} [options]
 */
export const button = (label, onClick, { kind, disabled } = {}) =>
  html`<button type="button" class=${kind} aria-disabled=${disabled} onClick=${() => disabled || onClick()}>${label}</button>`;

/** @param {string} label @param {View} control */
export const field = (label, control) => html`<label class="field"><span>${label}</span>${control}</label>`;

/**
 * @param {string} value
 * @param {(value: string) => void} onChange
 * @param {import('preact').InputHTMLAttributes} [attributes]
 */
export const input = (value, onChange, attributes) =>
  html`<input
    value=${value}
    onInput=${(/** @type {{target: HTMLInputElement}} */ event) => onChange(event.target.value)}
    autocomplete="off"
    autocapitalize="off"
    spellcheck=${false}
    ...${attributes}
  />`;

/**
 * @template {string} T
 * @param {T} value
 * @param {(value: T) => void} onChange
 * @param {[T, string][]} options values with their labels
 */
export const select = (value, onChange, options) =>
  html`<select value=${value} onChange=${(/** @type {{target: {value: T}}} */ event) => onChange(event.target.value)}>
    ${options.map(([option, label]) => html`<option value=${option}>${label}</option>`)}
  </select>`;

/** @param {string} label @param {boolean} checked @param {(checked: boolean) => void} onChange */
export const checkbox = (label, checked, onChange) =>
  html`<label class="check"><input type="checkbox" checked=${checked} onChange=${() => onChange(!checked)} />${label}</label>`;

/**
 * A row of buttons of which one is pressed.
 * @template T
 * @param {string} label
 * @param {T} value
 * @param {(value: T) => void} onChange
 * @param {[T, string][]} options
 */
export const choice = (label, value, onChange, options) =>
  html`<div class="choice" role="group" aria-label=${label}>
    ${options.map(
      ([option, text]) =>
        html`<button type="button" aria-pressed=${option === value} onClick=${() => onChange(option)}>${text}</button>`,
    )}
  </div>`;

/** @param {() => unknown} action */
export const onSubmit = (action) => (/** @type {Event} */ event) => {
  event.preventDefault();
  action();
};

/** @param {number} part from 0 to 1 @param {string} label @param {Tone} [tone] */
export const bar = (part, label, tone = 'good') =>
  html`<span class="bar ${tone}" role="img" aria-label=${label} title=${label}>
    <span style=${{ width: `${Math.min(100, part * 100)}%` }}></span>
  </span>`;
