// Tables of rows.
import { h } from 'preact';
import { useState } from 'preact/hooks';
import { count } from './format.js';
import { html } from './html.js';
import { button, empty, input } from './parts.js';

/**
 * @template T
 * @typedef {object} Column
 * @property {View} title
 * @property {View} [label] names the cell in a stacked row; by default the title, if that is text
 * @property {(row: T) => View} cell
 * @property {'number' | 'text' | 'actions'} [kind] numbers and actions are aligned right; text is wrapped
 * @property {(row: T) => number} [rank] makes a listing sortable by this column, the highest first
 */

const PAGE_ROWS = 25;

/**
 * @template T
 * @param {Column<T>[]} columns
 * @param {T[]} rows
 * @param {string} whenEmpty
 * @param {{isStacked?: boolean}} [options] on a phone, a stacked row is a block with a line for each column
 */
export function grid(columns, rows, whenEmpty, { isStacked } = {}) {
  const cells = (/** @type {T} */ row) =>
    columns.map(({ title, label = title, cell, kind }) => {
      const text = isStacked && typeof label === 'string' ? label : undefined;
      return html`<td class=${kind} data-label=${text}>${cell(row)}</td>`;
    });
  return rows.length === 0
    ? empty(whenEmpty)
    : html`<div class="scroll ${isStacked ? 'stacked' : ''}" tabindex="0">
        <table>
          <thead><tr>${columns.map(({ title, kind }) => html`<th scope="col" class=${kind}>${title}</th>`)}</tr></thead>
          <tbody>${rows.map((row) => html`<tr>${cells(row)}</tr>`)}</tbody>
        </table>
      </div>`;
}

/** @param {{target: Element}} event a click within a pager */
function showFirstRow({ target }) {
  const card = target.matches('button:not([aria-disabled=true])') ? target.closest('.card') : null;
  if (card && card.getBoundingClientRect().top < 0) {
    card.scrollIntoView();
  }
}

/** @param {View} summary @param {(() => void) | false} previous @param {(() => void) | false} next */
export const pager = (summary, previous, next, previousLabel = 'Previous') =>
  html`<footer class="pager" onClickCapture=${showFirstRow}>
    <span class="muted" role="status">${summary}</span>
    ${
      (previous || next) &&
      html`<div class="row">
        ${button(previousLabel, previous || (() => {}), { disabled: !previous })}
        ${button('Next', next || (() => {}), { disabled: !next })}
      </div>`
    }
  </footer>`;

/**
 * @template T
 * @typedef {object} ListingProps
 * @property {Column<T>[]} columns
 * @property {T[]} rows
 * @property {string} whenEmpty
 * @property {{label: string, text: (row: T) => string}} [filter]
 * @property {boolean} [isStacked]
 */

/**
 * @template T
 * @param {ListingProps<T>} props
 */
function Listing({ columns, rows, whenEmpty, filter, isStacked }) {
  const [sought, setSought] = useState('');
  const [wantedPage, setPage] = useState(0);
  const [sortedBy, setSortedBy] = useState(-1);
  const needle = sought.trim().toLowerCase();
  const matching = filter && needle ? rows.filter((row) => filter.text(row).toLowerCase().includes(needle)) : rows;
  const rank = columns[sortedBy]?.rank;
  const sorted = rank ? matching.toSorted((a, b) => rank(b) - rank(a)) : matching;
  const page = Math.min(wantedPage, Math.max(0, Math.ceil(sorted.length / PAGE_ROWS) - 1));
  const from = page * PAGE_ROWS;
  const to = Math.min(sorted.length, from + PAGE_ROWS);
  const headed = columns.map((column, i) => {
    const sort = () => (setSortedBy(i === sortedBy ? -1 : i), setPage(0));
    const title = html`<button type="button" class="sort" aria-pressed=${i === sortedBy} onClick=${sort}>${column.title}</button>`;
    return column.rank ? { label: column.title, ...column, title } : column;
  });
  const seek = (/** @type {string} */ text) => (setSought(text), setPage(0));
  return html`
    ${
      filter &&
      rows.length > 0 &&
      html`<div class="toolbar">${input(sought, seek, { type: 'search', placeholder: filter.label, 'aria-label': filter.label })}</div>`
    }
    ${grid(headed, sorted.slice(from, to), rows.length > 0 ? 'Nothing matches.' : whenEmpty, { isStacked })}
    ${
      rows.length > PAGE_ROWS &&
      sorted.length > 0 &&
      pager(
        `${count(from + 1)}–${count(to)} of ${count(sorted.length)}`,
        page > 0 && (() => setPage(page - 1)),
        to < sorted.length && (() => setPage(page + 1)),
      )
    }
  `;
}

/**
 * Shows any number of rows, a page at a time.
 * @template T
 * @param {ListingProps<T>} props
 */
export const listing = (props) => h(/** @type {typeof Listing<T>} */ (Listing), props);
