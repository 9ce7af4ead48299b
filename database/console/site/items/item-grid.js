import { h } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { dialog } from '../ui/dialog.js';
import { editor } from '../ui/editor.js';
import { count, time, visible } from '../ui/format.js';
import { grid, listing } from '../ui/grid.js';
import { html } from '../ui/html.js';
import { button, checkbox } from '../ui/parts.js';
import { attribute, itemText, preview, rankOf, typeOf } from './values.js';

/** @typedef {{selected: Item[], onChange: (selected: Item[]) => void}} Selection */
/** @typedef {{name: string, descends: boolean}} Order */
/** @typedef {(item: Item) => void} Open */
/**
 * @typedef {object} Extras
 * @property {Selection} [selection] gives each row a checkbox
 * @property {Map<Item, number>} [scores] of a vector search
 * @property {string} [expiry] the attribute for time to live
 */

/** Until the user chooses others. */
const COLUMNS_MAX = 40;
/** The range of a Date. */
const DATE_SECONDS_MAX = 8.64e12;

/** @param {string} label @param {Item[]} rows @param {Selection} selection */
function selector(label, rows, { selected, onChange }) {
  const others = selected.filter((item) => !rows.includes(item));
  const chosen = selected.length - others.length;
  const toggle = () => onChange(chosen === rows.length ? others : [...others, ...rows]);
  return html`<input type="checkbox" aria-label=${label} checked=${chosen === rows.length}
    indeterminate=${chosen > 0 && chosen < rows.length} onChange=${toggle} />`;
}

/** @param {Value | undefined} value */
export const valueCell = (value) =>
  value && html`<bdi class="value type-${typeOf(value)}" title=${typeOf(value)}>${preview(value)}</bdi>`;

/** @param {Value | undefined} value of the attribute for time to live */
function expiryDate(value) {
  const seconds = Number(value?.N);
  return Math.abs(seconds) <= DATE_SECONDS_MAX && html` <span class="muted">${time(seconds)}</span>`;
}

/**
 * Items without the attribute come last, and values of several types are grouped by type.
 * @param {Item[]} items
 * @param {Order} order
 */
function sorted(items, { name, descends }) {
  const ranked = items.flatMap((item) => {
    const value = attribute(item, name);
    return value ? [{ item, type: typeOf(value), rank: rankOf(value) }] : [];
  });
  ranked.sort((a, b) => a.type.localeCompare(b.type) || (a.rank < b.rank ? -1 : Number(a.rank > b.rank)));
  const rows = ranked.map(({ item }) => item);
  return [...(descends ? rows.reverse() : rows), ...items.filter((item) => !attribute(item, name))];
}

/**
 * @param {string[]} names
 * @param {string[]} shown
 * @param {(name: string, isShown: boolean) => void} onChange
 * @param {() => void} onClose
 */
function columnChoice(names, shown, onChange, onClose) {
  const cell = (/** @type {string} */ name) =>
    checkbox(visible(name, 60), shown.includes(name), (isShown) => onChange(name, isShown));
  const filter = { label: 'Find an attribute', text: String };
  const content = listing({ columns: [{ title: 'Attribute', cell }], rows: names, filter, whenEmpty: '' });
  return dialog({ title: 'Columns', content, isEdited: false, onClose });
}

/** @param {{items: Item[], keys: string[], open: Open | undefined, whenEmpty: string} & Extras} props */
function ItemGrid({ items, keys, open, whenEmpty, selection, scores, expiry }) {
  const [order, setOrder] = useState(/** @type {Order | undefined} */ (undefined));
  const [chosen, setChosen] = useState(/** @type {Map<string, boolean>} */ (new Map()));
  const [chooses, setChooses] = useState(false);
  const others = [...new Set(items.flatMap(Object.keys))].filter((name) => !keys.includes(name)).sort();
  const names = [...keys, ...others];
  const shown = names.filter((name, at) => chosen.get(name) ?? at < COLUMNS_MAX);
  const title = (/** @type {string} */ name) => {
    const current = order?.name === name ? order : undefined;
    const sort = () => setOrder(current?.descends ? undefined : { name, descends: current !== undefined });
    return html`<button type="button" class="sort ${current?.descends ? '' : 'ascending'}" title="Sort this page"
      aria-pressed=${current !== undefined} onClick=${sort}><bdi class="value ${keys.includes(name) ? 'key' : ''}">${visible(name, 60)}</bdi></button>`;
  };
  /** @type {import('../ui/grid.js').Column<Item>[]} */
  const columns = shown.map((name) => ({
    title: title(name),
    cell: (item) => [valueCell(attribute(item, name)), name === expiry && expiryDate(attribute(item, name))],
  }));
  if (scores) {
    columns.unshift({ title: 'Score', cell: (item) => scores.get(item)?.toPrecision(6) });
  }
  const opener = {
    title: selection ? selector('Select all items', items, selection) : html`<span class="hidden">Open</span>`,
    cell: (/** @type {Item} */ item) => [
      selection && selector('Select item', [item], selection),
      button('Open', () => open?.(item), { kind: 'link' }),
    ],
  };
  const choose = (/** @type {string} */ name, /** @type {boolean} */ isShown) =>
    setChosen(new Map(chosen).set(name, isShown));
  return html`<div class=${open && 'items'}>${grid(open ? [opener, ...columns] : columns, order ? sorted(items, order) : items, whenEmpty)}</div>
    ${
      items.length > 0 &&
      html`<div class="columns row muted">
        ${shown.length < names.length && `${count(shown.length)} of ${count(names.length)} attributes have a column.`}
        ${order && `The items on this page are sorted by ${visible(order.name, 60)}.`}
        ${button('Choose columns', () => setChooses(true), { kind: 'link' })}
      </div>`
    }
    ${chooses && columnChoice(names, shown, choose, () => setChooses(false))}`;
}

/**
 * Shows a column for each attribute: the keys first, then the others by name.
 * @param {Item[]} items
 * @param {string[]} keys
 * @param {Open | undefined} open
 * @param {string} whenEmpty
 * @param {Extras} [extras]
 */
export const itemGrid = (items, keys, open, whenEmpty, extras) =>
  h(ItemGrid, { items, keys, open, whenEmpty, ...extras });

/** @param {{caption: string, item: Item}} props */
function ItemText({ caption, item }) {
  const text = useMemo(() => itemText(item, 'typed'), [item]);
  return [html`<h3>${caption}</h3>`, editor({ label: caption, language: 'json', text })];
}

/**
 * Shows complete items, to be read only.
 * @param {string} title
 * @param {[string, Item | undefined][]} items each with its caption
 * @param {() => void} onClose
 */
export const itemViewer = (title, items, onClose) =>
  dialog({
    title,
    content: items.map(([caption, item]) => item && h(ItemText, { caption, item })),
    isEdited: false,
    isWide: true,
    onClose,
  });
