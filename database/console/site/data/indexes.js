// The secondary and vector indexes of a table.
import { h } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../api/client.js';
import { DISTANCES, schemaNames } from '../items/nearest.js';
import { addressOfPlace } from '../items/place.js';
import { FULL_SCAN } from '../items/search.js';
import { dialog } from '../ui/dialog.js';
import { bytes, count, counted, visible } from '../ui/format.js';
import { grid } from '../ui/grid.js';
import { html } from '../ui/html.js';
import { button, card, status } from '../ui/parts.js';
import { CAPACITY, capacityOf, WARM_THROUGHPUT } from './capacity.js';
import { ConfirmByName } from './confirm.js';
import { differs, useSettingsDialog } from './edit-settings.js';
import { GLOBAL_INDEXES_MAX, indexFields, indexMembers, keysOfIndex, newIndex, PROJECTIONS } from './index-form.js';
import { attributeChips, definitionsOf, keySummary } from './keys.js';
import { INSIGHTS } from './settings.js';
import { NEW_VECTOR_INDEX, searchAttributes, VECTOR_INDEXES_MAX, vectorFields, vectorMembers } from './vector-form.js';

/** @import {Column} from '../ui/grid.js' */
/** @import {Owner} from './index-form.js' */
/** @import {TabProps} from './table.js' */

/** The API cannot change the keys or the projection of an index. */
const INDEX_SETTINGS = [CAPACITY, WARM_THROUGHPUT, INSIGHTS];

/**
 * @template D
 * @typedef {object} IndexKind
 * @property {string} title
 * @property {string} updates the member of UpdateTable
 * @property {D} blank
 * @property {(index: D, onChange: (index: D) => void, owner: Owner) => View} fields
 * @property {(index: D, owner: Owner) => object} members
 * @property {(index: D) => Owner['keys']} attributes those that need a definition
 */

/** @type {IndexKind<import('./index-form.js').IndexDraft>} */
const GLOBAL = {
  title: 'global secondary index',
  updates: 'GlobalSecondaryIndexUpdates',
  blank: newIndex(false),
  fields: indexFields,
  members: indexMembers,
  attributes: keysOfIndex,
};

/** @type {IndexKind<import('./vector-form.js').VectorDraft>} */
const VECTOR = {
  title: 'vector index',
  updates: 'VectorIndexUpdates',
  blank: NEW_VECTOR_INDEX,
  fields: vectorFields,
  members: vectorMembers,
  attributes: searchAttributes,
};

/** @param {TabProps & {kind: IndexKind<any>, onClose: () => void}} props */
function CreateIndex({ kind, table, onChange, onClose }) {
  const [index, setIndex] = useState(kind.blank);
  const keys = table.AttributeDefinitions.map((each) => ({ name: each.AttributeName, type: each.AttributeType }));
  const owner = { mode: capacityOf({ table }).mode, keys };
  const create = async () => {
    await call('UpdateTable', {
      TableName: table.TableName,
      AttributeDefinitions: definitionsOf([...keys, ...kind.attributes(index)]),
      [kind.updates]: [{ Create: kind.members(index, owner) }],
    });
    onChange();
  };
  return dialog({
    title: `Create ${kind.title}`,
    content: kind.fields(index, setIndex, owner),
    verb: 'Create index',
    act: create,
    isEdited: differs(index, kind.blank),
    isWide: true,
    onClose,
  });
}

/** @param {Table} table @returns {Column<AnyIndex>} */
const statusColumn = (table) => ({
  title: 'Status',
  cell: (index) => status(index.Backfilling ? 'BACKFILLING' : (index.IndexStatus ?? table.TableStatus)),
});

/** @type {Column<AnyIndex>[]} */
const CONTENT_COLUMNS = [
  {
    title: 'Projection',
    cell: ({ Projection: { ProjectionType, NonKeyAttributes } }) => {
      const text = visible(
        NonKeyAttributes ? `Keys, ${NonKeyAttributes.join(', ')}` : PROJECTIONS[ProjectionType],
        6_000,
      );
      return html`<span class="projection">${text}</span>`;
    },
  },
  { title: 'Items', kind: 'number', cell: (index) => count(index.ItemCount) },
  { title: 'Size', kind: 'number', cell: (index) => bytes(index.IndexSizeBytes) },
];

/** @param {Table} table @returns {Column<Index>[]} */
const secondaryColumns = (table) => [
  {
    title: 'Name',
    cell: ({ IndexName }) =>
      html`<a class="value" href=${addressOfPlace(table, { search: { ...FULL_SCAN, index: IndexName }, page: 1 })}>${IndexName}</a>`,
  },
  statusColumn(table),
  { title: 'Partition key', cell: (index) => keySummary(table, index.KeySchema, 'HASH') },
  { title: 'Sort key', cell: (index) => keySummary(table, index.KeySchema, 'RANGE') },
  ...CONTENT_COLUMNS,
];

/** @param {Table} table @param {(index: VectorIndex) => void} remove @returns {Column<VectorIndex>[]} */
const vectorColumns = (table, remove) => [
  { title: 'Name', cell: (index) => html`<span class="value">${index.IndexName}</span>` },
  statusColumn(table),
  {
    title: 'Vector',
    cell: (index) =>
      html`<div><bdi class="value">${visible(index.VectorAttribute.AttributeName, 40)}</bdi>
        <div class="muted">${counted(index.Dimensions, 'dimension')}, ${DISTANCES[index.DistanceFunction]}</div></div>`,
  },
  { title: 'Partition key', cell: (index) => attributeChips(table, schemaNames(index, 'HASH')) },
  { title: 'Filters', cell: (index) => attributeChips(table, schemaNames(index, 'INLINE_FILTER')) },
  ...CONTENT_COLUMNS,
  {
    title: 'Actions',
    kind: 'actions',
    cell: (index) => index.IndexStatus !== 'DELETING' && button('Delete', () => remove(index), { kind: 'link' }),
  },
];

/** @param {TabProps} props */
export default function Indexes({ table, onChange }) {
  const { TableName, GlobalSecondaryIndexes: globals = [], LocalSecondaryIndexes: locals = [] } = table;
  const vectors = table.VectorIndexes ?? [];
  const isFull = globals.length + vectors.length >= GLOBAL_INDEXES_MAX;
  const [asked, setAsked] = useState(/** @type {View} */ (undefined));
  const onClose = () => setAsked(undefined);
  const editor = useSettingsDialog(onChange);
  const remove =
    (/** @type {IndexKind<any>} */ kind) =>
    (/** @type {AnyIndex} */ { IndexName }) => {
      const warning = html`This deletes the index <strong>${IndexName}</strong>, and reads of it then fail. The table's items stay.`;
      const act = () => call('UpdateTable', { TableName, [kind.updates]: [{ Delete: { IndexName } }] }).then(onChange);
      setAsked(h(ConfirmByName, { verb: 'Delete index', name: IndexName, warning, act, onClose }));
    };
  /** @type {Column<Index>[]} */
  const globalColumns = [
    ...secondaryColumns(table),
    { title: 'Capacity', cell: (index) => CAPACITY.summary(capacityOf({ table, index })) },
    {
      title: 'Actions',
      kind: 'actions',
      cell: (index) =>
        index.IndexStatus !== 'DELETING' && [
          button('Edit', () => editor.edit({ table, index }, INDEX_SETTINGS), { kind: 'link' }),
          button('Delete', () => remove(GLOBAL)(index), { kind: 'link' }),
        ],
    },
  ];
  const create = (/** @type {IndexKind<any>} */ kind) => () =>
    setAsked(h(CreateIndex, { kind, table, onChange, onClose }));
  return [
    card(
      'Global secondary indexes',
      grid(globalColumns, globals, 'The table has no global secondary indexes.', { isStacked: true }),
      button('Create index', create(GLOBAL), { kind: 'primary', disabled: isFull }),
    ),
    card(
      'Local secondary indexes',
      grid(secondaryColumns(table), locals, 'The table has none. A local index can only be created with its table.', {
        isStacked: true,
      }),
    ),
    card(
      'Vector indexes',
      grid(vectorColumns(table, remove(VECTOR)), vectors, 'The table has no vector indexes.', { isStacked: true }),
      button('Create vector index', create(VECTOR), { disabled: isFull || vectors.length >= VECTOR_INDEXES_MAX }),
    ),
    asked,
    editor.view,
  ];
}
