// The items of a vector index that are nearest to an item, or to a vector that the user enters.
import { h } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { call } from '../api/client.js';
import { go } from '../ui/address.js';
import { fields, formOf, hint } from '../ui/form.js';
import { counted, visible } from '../ui/format.js';
import { useLoad } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { button, card, empty, field, input, notice, onSubmit, select, shown } from '../ui/parts.js';
import { StoredItemDialog } from './item-dialog.js';
import { itemGrid } from './item-grid.js';
import { addressOfPlace } from './place.js';
import { typed } from './search.js';
import { attribute, keyNames, keyType, pick, preview, quoted } from './values.js';

/** @import {Place} from './place.js' */
/** @typedef {{vector: string, values: Map<string, string>}} Entered The values are those of the search schema. */

/** @type {Record<string, string>} */
export const DISTANCES = { COSINE: 'Cosine', EUCLIDEAN: 'Euclidean', DOT_PRODUCT: 'Dot product' };
const TOP_K = 25;
/** @type {Entered} */
const NOTHING_ENTERED = { vector: '', values: new Map() };

/** @param {VectorIndex} index @param {'HASH' | 'INLINE_FILTER'} role */
export const schemaNames = ({ SearchSchema = [] }, role) =>
  SearchSchema.filter((each) => each.SearchSchemaElementType === role).map((each) => each.AttributeName);

/** @param {VectorIndex} index */
const conditionNames = (index) => [...schemaNames(index, 'HASH'), ...schemaNames(index, 'INLINE_FILTER')];

/** @param {Table} table @param {VectorIndex} index @param {Item} item */
function unmetNeed(table, index, item) {
  const { AttributeName } = index.VectorAttribute;
  const vector = attribute(item, AttributeName)?.L;
  if (vector?.length !== index.Dimensions || !vector.every(({ N }) => Number.isFinite(Math.fround(Number(N))))) {
    return `${quoted(AttributeName)} as a list of ${index.Dimensions} numbers (32-bit floats)`;
  }
  const filters = schemaNames(index, 'INLINE_FILTER').filter((name) => attribute(item, name));
  const unfit = [...schemaNames(index, 'HASH'), ...filters].find(
    (name) => attribute(item, name)?.[keyType(table, name)] === undefined,
  );
  return unfit && `${quoted(unfit)} with the type ${keyType(table, unfit)}`;
}

/** @param {string} text numbers, with or without brackets @param {VectorIndex} index */
function parseVector(text, { Dimensions }) {
  const numbers = text.split(/[\s,[\]]+/).filter(Boolean);
  const wrong = numbers.find((number) => !/^[-+]?(\d+\.?\d*|\.\d+)(e[-+]?\d+)?$/i.test(number));
  if (wrong !== undefined) {
    throw new Error(`The vector has ${quoted(wrong)} in it, which is no number.`);
  }
  if (numbers.length !== Dimensions) {
    throw new Error(`The vector has ${counted(numbers.length, 'number')}, and the index needs ${Dimensions}.`);
  }
  return numbers.map((N) => ({ N }));
}

/**
 * Returns the results, or the reason why there can be none. The item gives what the user has not entered.
 * @param {Table} table @param {VectorIndex} index @param {Item | undefined} Key @param {Entered} entered
 */
async function search(table, index, Key, entered) {
  const { TableName } = table;
  const Item = Key && (await call('GetItem', { TableName, Key, ConsistentRead: true })).Item;
  if (Key && !Item) {
    return 'The table has no item with this key. It may have been deleted.';
  }
  const need = Item && unmetNeed(table, index, Item);
  if (need) {
    return `This item is not in the index ${index.IndexName}. It needs the attribute ${need}.`;
  }
  const SearchVector = Item
    ? Item[index.VectorAttribute.AttributeName].L
    : entered.vector && parseVector(entered.vector, index);
  if (!SearchVector) {
    return 'Paste a vector, and choose Search.';
  }
  const [hash] = schemaNames(index, 'HASH');
  const conditions = conditionNames(index).flatMap((name) => {
    const text = entered.values.get(name);
    const value = text ? typed(keyType(table, name), text) : name === hash && Item?.[hash];
    return value ? [{ name, value }] : [];
  });
  const { SearchResults = [] } = await call('SearchVectors', {
    TableName,
    IndexName: index.IndexName,
    SearchVector,
    TopK: TOP_K,
    ...(conditions.length > 0 && {
      SearchConditionExpression: conditions.map((_, i) => `#n${i} = :v${i}`).join(' AND '),
      ExpressionAttributeNames: Object.fromEntries(conditions.map(({ name }, i) => [`#n${i}`, name])),
      ExpressionAttributeValues: Object.fromEntries(conditions.map(({ value }, i) => [`:v${i}`, value])),
    }),
  });
  return SearchResults;
}

/**
 * @param {{index: VectorIndex, hasItem: boolean, chooser: View, onSearch: (entered: Entered) => void}} props
 */
function VectorForm({ index, hasItem, chooser, onSearch }) {
  const [draft, setDraft] = useState(NOTHING_ENTERED);
  const form = formOf(draft, setDraft);
  const conditions = conditionNames(index).map((name) => {
    const isKey = schemaNames(index, 'HASH').includes(name);
    const set = (/** @type {string} */ text) => form.set('values')(new Map(draft.values).set(name, text));
    const attributes = {
      required: isKey && !hasItem,
      placeholder: isKey ? (hasItem ? "The item's" : '') : 'Any value',
    };
    return field(`${visible(name, 40)} equals`, input(draft.values.get(name) ?? '', set, attributes));
  });
  return html`<form class="card padded" onSubmit=${onSubmit(() => onSearch(draft))}>
    ${fields(field('Vector index', chooser), conditions)}
    ${!hasItem && form.lines(`${counted(index.Dimensions, 'number')} to search for`, 'vector', 3)}
    ${hint(explanation(index))}
    <div class="row"><button class="primary">Search</button></div>
  </form>`;
}

/** @param {VectorIndex} index */
function explanation(index) {
  const scope = schemaNames(index, 'HASH').map((name) => ` with the same ${quoted(name)}`);
  const nearer = index.DistanceFunction === 'DOT_PRODUCT' ? 'higher' : 'lower';
  return `Up to ${TOP_K} items${scope.join('')}. ${DISTANCES[index.DistanceFunction]}: a ${nearer} score is nearer.`;
}

/** @param {{table: Table, place: Place, near: Item}} props */
export function NearestItems({ table, place, near }) {
  const { VectorIndexes: indexes = [] } = table;
  const index = indexes.find((each) => each.IndexName === place.vectorIndex) ?? indexes.at(0);
  const key = Object.keys(near).length > 0 ? near : undefined;
  const [entered, setEntered] = useState(NOTHING_ENTERED);
  const found = useLoad(
    async () => (index ? search(table, index, key, entered) : 'The table has no vector indexes.'),
    [near, index?.IndexName, index?.IndexStatus, entered.vector, [...entered.values]],
  );
  const [message, setMessage] = useState('');
  useEffect(() => setMessage(''), [JSON.stringify(near), index?.IndexName]);
  const keys = keyNames(table.KeySchema);
  const move = (/** @type {Partial<Place>} */ change) => go(addressOfPlace(table, { ...place, ...change }));
  const open = (/** @type {Item} */ row) => (setMessage(''), move({ item: pick(row, keys) }));
  const onDone = (/** @type {string} */ text) => (setMessage(text), found.reload());
  const editing = { key: JSON.stringify(place.item), table, place, onDone, onClose: () => move({ item: undefined }) };
  /** @type {[string, string][]} */
  const names = indexes.map(({ IndexName }) => [IndexName, IndexName]);
  const chooser = index && select(index.IndexName, (vectorIndex) => move({ vectorIndex }), names);
  const rows = shown(found, (results) => {
    if (typeof results === 'string') {
      return empty(results);
    }
    const scores = new Map(results.map(({ Item, Score }) => [Item, Score]));
    return itemGrid([...scores.keys()], keys, open, 'The index has no such items yet.', { scores });
  });
  const onSearch = (/** @type {Entered} */ wanted) => (setEntered(wanted), found.reload());
  return [
    index && h(VectorForm, { index, hasItem: key !== undefined, chooser, onSearch }),
    message && notice(message, 'good'),
    card(
      key ? html`Items nearest to <bdi class="value">${preview({ M: key })}</bdi>` : 'Nearest items',
      rows,
      button('Back to items', () => move({ near: undefined })),
    ),
    typeof place.item === 'object' && h(StoredItemDialog, { ...editing, itemKey: place.item }),
  ];
}
