// The items of a table.
import { h } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { call } from '../api/client.js';
import { ItemDialog } from '../items/item-dialog.js';
import { itemGrid } from '../items/item-grid.js';
import { SearchForm } from '../items/search-form.js';
import { keysOf, readPage, shownKeys, WHOLE_TABLE } from '../items/search.js';
import { pick } from '../items/values.js';
import { count, counted, rate } from '../ui/format.js';
import { pager } from '../ui/grid.js';
import { useAction, useLoad } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { button, failure, notice, shown } from '../ui/parts.js';

/** @import {Search} from '../items/search.js' */

/** @param {{table: Table}} props */
export default function Items({ table }) {
  const [search, setSearch] = useState(WHOLE_TABLE);
  // The keys after which the pages begin, from the second to the one that is shown.
  const [starts, setStarts] = useState(/** @type {Item[]} */ ([]));
  const [edited, setEdited] = useState(/** @type {{stored?: Item} | undefined} */ (undefined));
  const [message, setMessage] = useState('');
  const load = async () => ({ ...(await readPage(table, search, starts.at(-1))), number: starts.length + 1 });
  const page = useLoad(load, [search, starts]);
  // A page stays until the next has come, so that the pager keeps the focus.
  const last = useRef(page.value);
  last.current = page.busy ? (page.value ?? last.current) : page.value;
  const turn = (/** @type {Item[]} */ wanted) => () => page.busy || (setStarts(wanted), setMessage(''));
  const opening = useAction();
  // The row may be old, or only what an index projects.
  const open = (/** @type {Item} */ row) =>
    opening.run(async () => {
      const Key = pick(row, keysOf(table, ''));
      const { Item: stored } = await call('GetItem', { TableName: table.TableName, Key, ConsistentRead: true });
      if (!stored) {
        throw new Error('This item has been deleted.');
      }
      setEdited({ stored });
    });
  const onRun = (/** @type {Search} */ wanted) => (setSearch(wanted), setStarts([]), setMessage(''), page.reload());
  const onDone = (/** @type {string} */ text) => (setMessage(text), page.reload());
  const isWhole = search.operation === 'Scan' && search.filters.length === 0 && starts.length === 0;
  return html`
    ${h(SearchForm, { table, onRun, actions: button('Create item', () => setEdited({})) })}
    ${message && notice(message, 'good')} ${failure(opening.error)}
    <section class="card" aria-label="Items" aria-busy=${page.busy}>
      ${shown({ ...page, value: last.current }, ({ items, next, read, units, number }) => [
        itemGrid(
          items,
          shownKeys(table, search),
          open,
          next
            ? `None of ${count(read)} items matches. Next reads on.`
            : isWhole
              ? 'There are no items yet.'
              : 'No item matches.',
        ),
        pager(
          `Page ${count(number)} · ${counted(items.length, 'item')} · ${rate(units)} read units`,
          number > 1 && turn(starts.slice(0, -1)),
          next !== undefined && turn([...starts, next]),
        ),
      ])}
    </section>
    ${edited && h(ItemDialog, { table, stored: edited.stored, onDone, onClose: () => setEdited(undefined) })}
  `;
}
