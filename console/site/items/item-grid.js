import { dialog } from '../ui/dialog.js';
import { count, visible } from '../ui/format.js';
import { grid } from '../ui/grid.js';
import { html } from '../ui/html.js';
import { button, notice } from '../ui/parts.js';
import { attribute, itemText, preview, typeOf } from './values.js';

const COLUMNS_MAX = 40;

/** @param {Value | undefined} value */
export const valueCell = (value) =>
  value && html`<bdi class="value type-${typeOf(value)}" title=${typeOf(value)}>${preview(value)}</bdi>`;

/**
 * Shows a column for each attribute: the keys first, then the others by name.
 * @param {Item[]} items
 * @param {string[]} keys
 * @param {((item: Item) => void) | undefined} open
 * @param {string} whenEmpty
 */
export function itemGrid(items, keys, open, whenEmpty) {
  const others = [...new Set(items.flatMap(Object.keys))].filter((name) => !keys.includes(name)).sort();
  const names = [...keys, ...others];
  /** @type {import('../ui/grid.js').Column<Item>[]} */
  const columns = names.slice(0, COLUMNS_MAX).map((name) => ({
    title: html`<bdi class="value ${keys.includes(name) ? 'key' : ''}">${visible(name, 60)}</bdi>`,
    cell: (item) => valueCell(attribute(item, name)),
  }));
  const opener = {
    title: html`<span class="hidden">Open</span>`,
    cell: (/** @type {Item} */ item) => button('Open', () => open?.(item), { kind: 'link' }),
  };
  return html`<div class=${open && 'items'}>${grid(open ? [opener, ...columns] : columns, items, whenEmpty)}</div>
    ${names.length > COLUMNS_MAX && notice(`${COLUMNS_MAX} of ${count(names.length)} attributes have a column. Open an item to see all of it.`)}`;
}

/**
 * Shows items whole, to be read only.
 * @param {string} title
 * @param {[string, Item | undefined][]} items each with its caption
 * @param {() => void} onClose
 */
export const itemViewer = (title, items, onClose) =>
  dialog({
    title,
    content: items.map(
      ([caption, item]) => item && html`<h3>${caption}</h3><pre tabindex="0">${itemText(item, 'typed')}</pre>`,
    ),
    isWide: true,
    onClose,
  });
