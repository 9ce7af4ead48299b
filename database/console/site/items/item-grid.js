import { h } from 'preact';
import { useMemo } from 'preact/hooks';
import { dialog } from '../ui/dialog.js';
import { editor } from '../ui/editor.js';
import { count, visible } from '../ui/format.js';
import { grid } from '../ui/grid.js';
import { html } from '../ui/html.js';
import { button, notice } from '../ui/parts.js';
import { attribute, itemText, preview, typeOf } from './values.js';

/** @typedef {{selected: Item[], onChange: (selected: Item[]) => void}} Selection */

const COLUMNS_MAX = 40;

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

/**
 * Shows a column for each attribute: the keys first, then the others by name.
 * @param {Item[]} items
 * @param {string[]} keys
 * @param {((item: Item) => void) | undefined} open
 * @param {string} whenEmpty
 * @param {{selection?: Selection, scores?: Map<Item, number>}} [more] give each row a checkbox, or its score in a search
 */
export function itemGrid(items, keys, open, whenEmpty, { selection, scores } = {}) {
  const others = [...new Set(items.flatMap(Object.keys))].filter((name) => !keys.includes(name)).sort();
  const names = [...keys, ...others];
  /** @type {import('../ui/grid.js').Column<Item>[]} */
  const columns = names.slice(0, COLUMNS_MAX).map((name) => ({
    title: html`<bdi class="value ${keys.includes(name) ? 'key' : ''}">${visible(name, 60)}</bdi>`,
    cell: (item) => valueCell(attribute(item, name)),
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
  return html`<div class=${open && 'items'}>${grid(open ? [opener, ...columns] : columns, items, whenEmpty)}</div>
    ${names.length > COLUMNS_MAX && notice(`${COLUMNS_MAX} of ${count(names.length)} attributes have a column. Open an item to see all of it.`)}`;
}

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
