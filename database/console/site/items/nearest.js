// The items that are nearest to one item in a vector index.
import { h } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { call } from '../api/client.js';
import { go } from '../ui/address.js';
import { fields, hint } from '../ui/form.js';
import { useLoad } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { button, card, empty, field, notice, select, shown } from '../ui/parts.js';
import { StoredItemDialog } from './item-dialog.js';
import { itemGrid } from './item-grid.js';
import { addressOfPlace } from './place.js';
import { attribute, keyNames, keyType, pick, preview, quoted } from './values.js';

/** @import {Place} from './place.js' */

/** @type {Record<string, string>} */
export const DISTANCES = { COSINE: 'Cosine', EUCLIDEAN: 'Euclidean', DOT_PRODUCT: 'Dot product' };
const TOP_K = 25;

/** @param {VectorIndex} index @param {'HASH' | 'INLINE_FILTER'} role */
export const schemaNames = ({ SearchSchema = [] }, role) =>
  SearchSchema.filter((each) => each.SearchSchemaElementType === role).map((each) => each.AttributeName);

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

/**
 * Returns the results, or the reason why there can be none.
 * @param {Table} table @param {VectorIndex} index @param {Item} Key
 */
async function search(table, index, Key) {
  const { TableName } = table;
  const { Item } = await call('GetItem', { TableName, Key, ConsistentRead: true });
  if (!Item) {
    return 'The table has no item with this key. It may have been deleted.';
  }
  const need = unmetNeed(table, index, Item);
  if (need) {
    return `This item is not in the index ${index.IndexName}. It needs the attribute ${need}.`;
  }
  const [hash] = schemaNames(index, 'HASH');
  const { SearchResults = [] } = await call('SearchVectors', {
    TableName,
    IndexName: index.IndexName,
    SearchVector: Item[index.VectorAttribute.AttributeName].L,
    TopK: TOP_K,
    ...(hash && {
      SearchConditionExpression: '#hash = :hash',
      ExpressionAttributeNames: { '#hash': hash },
      ExpressionAttributeValues: { ':hash': Item[hash] },
    }),
  });
  return SearchResults;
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
  const found = useLoad(
    async () => (index ? search(table, index, near) : 'The table has no vector indexes.'),
    [near, index?.IndexName, index?.IndexStatus],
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
  return [
    index && html`<div class="card padded">${fields(field('Vector index', chooser))}${hint(explanation(index))}</div>`,
    message && notice(message, 'good'),
    card(html`Items nearest to <bdi class="value">${preview({ M: near })}</bdi>`, rows, [
      button('Search again', found.reload),
      button('Back to items', () => move({ near: undefined })),
    ]),
    typeof place.item === 'object' && h(StoredItemDialog, { ...editing, itemKey: place.item }),
  ];
}
