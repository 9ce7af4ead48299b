// The secondary indexes of a table.
import { h } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../api/client.js';
import { addressOfPlace } from '../items/place.js';
import { FULL_SCAN } from '../items/search.js';
import { dialog } from '../ui/dialog.js';
import { bytes, count, visible } from '../ui/format.js';
import { grid } from '../ui/grid.js';
import { html } from '../ui/html.js';
import { button, card, status } from '../ui/parts.js';
import { CAPACITY, capacityOf, WARM_THROUGHPUT } from './capacity.js';
import { ConfirmByName } from './confirm.js';
import { differs, useSettingsDialog } from './edit-settings.js';
import { GLOBAL_INDEXES_MAX, indexFields, indexMembers, keysOfIndex, newIndex, PROJECTIONS } from './index-form.js';
import { definitionsOf, keySummary } from './keys.js';
import { INSIGHTS } from './settings.js';

/** @import {Column} from '../ui/grid.js' */
/** @import {TabProps} from './table.js' */

/** The API cannot change the keys or the projection of an index. */
const INDEX_SETTINGS = [CAPACITY, WARM_THROUGHPUT, INSIGHTS];

/** @param {TabProps & {onClose: () => void}} props */
function CreateIndex({ table, onChange, onClose }) {
  const [index, setIndex] = useState(newIndex(false));
  const keys = table.AttributeDefinitions.map((each) => ({ name: each.AttributeName, type: each.AttributeType }));
  const owner = { mode: capacityOf({ table }).mode, keys };
  const create = async () => {
    await call('UpdateTable', {
      TableName: table.TableName,
      AttributeDefinitions: definitionsOf([...keys, ...keysOfIndex(index)]),
      GlobalSecondaryIndexUpdates: [{ Create: indexMembers(index, owner) }],
    });
    onChange();
  };
  return dialog({
    title: 'Create global secondary index',
    content: indexFields(index, setIndex, owner),
    verb: 'Create index',
    act: create,
    isEdited: differs(index, newIndex(false)),
    isWide: true,
    onClose,
  });
}

/** @param {Table} table @returns {Column<Index>[]} */
const commonColumns = (table) => [
  {
    title: 'Name',
    cell: ({ IndexName }) =>
      html`<a class="value" href=${addressOfPlace(table, { search: { ...FULL_SCAN, index: IndexName }, page: 1 })}>${IndexName}</a>`,
  },
  {
    title: 'Status',
    cell: (index) => status(index.Backfilling ? 'BACKFILLING' : (index.IndexStatus ?? table.TableStatus)),
  },
  { title: 'Partition key', cell: (index) => keySummary(table, index.KeySchema, 'HASH') },
  { title: 'Sort key', cell: (index) => keySummary(table, index.KeySchema, 'RANGE') },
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

/** @param {TabProps} props */
export default function Indexes({ table, onChange }) {
  const { TableName, GlobalSecondaryIndexes: globals = [], LocalSecondaryIndexes: locals = [] } = table;
  const [asked, setAsked] = useState(/** @type {View} */ (undefined));
  const onClose = () => setAsked(undefined);
  const editor = useSettingsDialog(onChange);
  const remove = (/** @type {Index} */ { IndexName }) => {
    const warning = html`This deletes the index <strong>${IndexName}</strong>, and queries of it then fail. The table's items stay.`;
    const act = () =>
      call('UpdateTable', { TableName, GlobalSecondaryIndexUpdates: [{ Delete: { IndexName } }] }).then(onChange);
    setAsked(h(ConfirmByName, { verb: 'Delete index', name: IndexName, warning, act, onClose }));
  };
  /** @type {Column<Index>[]} */
  const globalColumns = [
    ...commonColumns(table),
    { title: 'Capacity', cell: (index) => CAPACITY.summary(capacityOf({ table, index })) },
    {
      title: 'Actions',
      kind: 'actions',
      cell: (index) =>
        index.IndexStatus !== 'DELETING' && [
          button('Edit', () => editor.edit({ table, index }, INDEX_SETTINGS), { kind: 'link' }),
          button('Delete', () => remove(index), { kind: 'link' }),
        ],
    },
  ];
  const create = () => setAsked(h(CreateIndex, { table, onChange, onClose }));
  return [
    card(
      'Global secondary indexes',
      grid(globalColumns, globals, 'The table has no global secondary indexes.', { isStacked: true }),
      button('Create index', create, { kind: 'primary', disabled: globals.length >= GLOBAL_INDEXES_MAX }),
    ),
    card(
      'Local secondary indexes',
      grid(commonColumns(table), locals, 'The table has none. A local index can only be created with its table.', {
        isStacked: true,
      }),
    ),
    asked,
    editor.view,
  ];
}
