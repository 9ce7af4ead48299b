// The items of a table. The address says what is shown.
import { h } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { call } from '../api/client.js';
import { deleteAll } from '../items/batches.js';
import { Export } from '../items/export.js';
import { ItemDialog, StoredItemDialog } from '../items/item-dialog.js';
import { itemGrid } from '../items/item-grid.js';
import { NearestItems } from '../items/nearest.js';
import { addressOfPlace, placeIn } from '../items/place.js';
import { SearchForm } from '../items/search-form.js';
import { FILTER_TYPES, FULL_SCAN, readPage, shownKeys } from '../items/search.js';
import { keyNames, pick } from '../items/values.js';
import { go, useAddress } from '../ui/address.js';
import { dialog } from '../ui/dialog.js';
import { loadAce } from '../ui/editor.js';
import { count, counted, rate, visible } from '../ui/format.js';
import { pager } from '../ui/grid.js';
import { useLoad } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { button, card, failure, notice, shown } from '../ui/parts.js';

/** @import {Place} from '../items/place.js' */
/** @import {Search} from '../items/search.js' */
/** @typedef {Awaited<ReturnType<typeof readPage>> & {place: Place}} Page */

/** DynamoDB pages only forwards, so the browser's history keeps where this many earlier pages began. */
const EARLIER_PAGES_MAX = 200;

/** @param {Page} page */
function whyEmpty({ next, read, place: { search, after } }) {
  if (next) {
    return `No match among the ${counted(read, 'item')} read. Choose Next to continue.`;
  }
  if (after) {
    return 'There are no more items.';
  }
  if (search.operation === 'Scan' && search.filters.length === 0) {
    return 'There are no items yet.';
  }
  const compared = search.filters
    .filter(({ operator }) => !operator.startsWith('attribute_'))
    .map(
      ({ path, type }) => `${visible(path, 60)} as ${FILTER_TYPES[/** @type {keyof typeof FILTER_TYPES} */ (type)]}`,
    );
  return `No item matches.${compared.length > 0 ? ` Check the types: the filter compares ${compared.join(', ')}.` : ''}`;
}

/**
 * Returns the attribute for time to live. A key that may not ask for it sees the items without their dates.
 * @param {Table} table
 */
const useExpiry = ({ TableName }) =>
  useLoad(() => call('DescribeTimeToLive', { TableName }), [TableName]).value?.TimeToLiveDescription.AttributeName;

/** @param {{table: Table, rows: Item[], onDone: (message: string) => void, onClose: () => void}} props */
function DeleteItems({ table, rows, onDone, onClose }) {
  const all = counted(rows.length, 'item');
  const act = async (/** @type {AbortSignal} */ signal) => {
    const keys = rows.map((row) => pick(row, keyNames(table.KeySchema)));
    let deleted = 0;
    try {
      await deleteAll(table, keys, { signal, onProgress: (items) => (deleted = items) });
    } catch (error) {
      onDone('');
      const cause = error instanceof Error ? error.message : error;
      throw new Error(`Deleted at least ${count(deleted)} of ${all}. The others may remain. ${cause}`, {
        cause: error,
      });
    }
    onDone(deleted === rows.length ? `Deleted ${all}.` : `Stopped after deleting ${count(deleted)} of ${all}.`);
  };
  const content = html`<p>Delete <strong>${all}</strong> from ${table.TableName}? This cannot be undone.</p>`;
  return dialog({ title: 'Delete items', content, verb: `Delete ${all}`, act, isDangerous: true, onClose });
}

/**
 * @typedef {object} ListProps
 * @property {Table} table
 * @property {import('../ui/hooks.js').Loaded<Page>} page
 * @property {Item[]} earlier the keys after which the pages before this one begin
 * @property {(change: Partial<Place>, earlier?: Item[]) => void} move
 * @property {(rows: Item[]) => void} onDelete
 */

/** @param {ListProps} props */
function ItemList({ table, page, earlier, move, onDelete }) {
  // A page stays until the next has come, so that the pager keeps the focus.
  const last = useRef(page.value);
  last.current = page.busy ? (page.value ?? last.current) : page.value;
  const { current } = last;
  const [chosen, setChosen] = useState(/** @type {Item[]} */ ([]));
  const [exported, setExported] = useState(/** @type {Search | undefined} */ (undefined));
  const expiry = useExpiry(table);
  const selected = chosen.filter((row) => current?.items.includes(row));
  const open = useRef((/** @type {Item} */ row) => void row);
  open.current = (row) => void move({ item: pick(row, keyNames(table.KeySchema)) });
  // Finding the columns of large items takes long, and must not delay the editor.
  const rows = useMemo(
    () =>
      current &&
      itemGrid(current.items, shownKeys(table, current.place.search), (row) => open.current(row), whyEmpty(current), {
        selection: { selected, onChange: setChosen },
        expiry,
      }),
    [current, chosen, expiry],
  );
  const turner = (/** @type {Page} */ { place: { page: number, after }, next, read, units }) => {
    const before = number > 2 ? earlier.at(-1) : undefined;
    const back = () => page.busy || move({ page: before ? number - 1 : 1, after: before }, earlier.slice(0, -1));
    const onward = () =>
      page.busy || move({ page: number + 1, after: next }, after ? [...earlier, after].slice(-EARLIER_PAGES_MAX) : []);
    return pager(
      `Page ${count(number)} · Items scanned: ${count(read)} · Read capacity units: ${rate(units)}`,
      number > 1 && back,
      next !== undefined && onward,
      number > 2 && !before && !page.busy ? 'First page' : undefined,
    );
  };
  // The export outlives a search that fails, and otherwise follows what is shown.
  const shownSearch = current?.place.search;
  useEffect(() => setExported((before) => before && (shownSearch ?? before)), [shownSearch]);
  const exporter = exported && h(Export, { table, search: exported });
  const vectors = addressOfPlace(table, { search: FULL_SCAN, page: 1, near: {} });
  return html`${exporter && card('Export all pages of the result', exporter)}
  <section class="card" aria-label="Items" aria-busy=${page.busy}>
    <header>
      <h2>Items returned${current && ` (${count(current.items.length)})`}</h2>
      <div class="row">
        ${button(`Delete items${selected.length > 0 ? ` (${selected.length})` : ''}`, () => onDelete(selected), { disabled: selected.length === 0 })}
        ${button('Export', () => setExported(shownSearch), { disabled: exported !== undefined || !current })}
        ${Boolean(table.VectorIndexes?.length) && html`<a class="button" href=${vectors}>Search vectors</a>`}
        ${button('Create item', () => move({ item: 'new' }))}
      </div>
    </header>
    ${shown({ ...page, value: current }, (value) => [rows, turner(value)])}
  </section>`;
}

/** @param {{table: Table, place: Place, earlier: Item[]}} props */
function Explorer({ table, place, earlier }) {
  const { search, after, item } = place;
  const page = useLoad(async () => ({ ...(await readPage(table, search, after)), place }), [search, after]);
  const [deleted, setDeleted] = useState(/** @type {Item[] | undefined} */ (undefined));
  const [message, setMessage] = useState('');
  // A filter that matches nothing leaves the items of before as examples of the types.
  const examples = useRef(/** @type {Item[]} */ ([]));
  examples.current = page.value?.items.length ? page.value.items : examples.current;
  const list = addressOfPlace(table, { ...place, item: undefined });
  useEffect(() => (setMessage(''), setDeleted(undefined)), [list]);
  useEffect(() => void (item && (setMessage(''), setDeleted(undefined))), [JSON.stringify(item)]);
  // The editor reports it, if it is still missing when an item is opened.
  useEffect(() => void loadAce('json').catch(() => {}), []);
  /** @type {ListProps['move']} */
  const move = (change, keys = earlier) => go(addressOfPlace(table, { ...place, ...change }), keys);
  const onRun = (/** @type {Search} */ wanted) => {
    setMessage('');
    move({ search: wanted, page: 1, after: undefined }, []);
    page.reload();
  };
  const onDone = (/** @type {string} */ text) => (setMessage(text), page.reload());
  const editing = { key: JSON.stringify(item), table, place, onDone, onClose: () => move({ item: undefined }) };
  return html`
    ${h(SearchForm, { table, shown: search, examples: examples.current, onRun })}
    ${message && page.error === undefined && notice(message, 'good')}
    ${h(ItemList, { table, page, earlier, move, onDelete: (rows) => (setMessage(''), setDeleted(rows)) })}
    ${item === 'new' ? h(ItemDialog, editing) : item && h(StoredItemDialog, { ...editing, itemKey: item })}
    ${deleted && h(DeleteItems, { table, rows: deleted, onDone, onClose: () => setDeleted(undefined) })}
  `;
}

/** @param {{table: Table}} props */
export default function Items({ table }) {
  const { parameters, memory } = useAddress();
  try {
    const place = placeIn(parameters);
    return place.near
      ? h(NearestItems, { table, place, near: place.near })
      : h(Explorer, { table, place, earlier: memory ?? [] });
  } catch (error) {
    return html`${failure(`This address is not valid. ${error instanceof Error ? error.message : error}`)}
      <p><a href="#/tables/${table.TableName}/items">Show all items</a></p>`;
  }
}
