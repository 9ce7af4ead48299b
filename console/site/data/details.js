// The settings of a table.
import { useState } from 'preact/hooks';
import { call } from '../api/client.js';
import { indexesOf } from '../items/search.js';
import { dialog } from '../ui/dialog.js';
import { bytes, count, time, visible, words } from '../ui/format.js';
import { grid } from '../ui/grid.js';
import { useLoad } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { button, card, facts, field, input, shown, status } from '../ui/parts.js';
import { billing, keySummary } from './table.js';

/** @param {Table} table @returns {import('../ui/grid.js').Column<Index>[]} */
const indexColumns = (table) => [
  { title: 'Name', cell: (index) => index.IndexName },
  { title: 'Kind', cell: (index) => (table.LocalSecondaryIndexes?.includes(index) ? 'Local' : 'Global') },
  { title: 'Status', cell: (index) => status(index.IndexStatus ?? table.TableStatus) },
  { title: 'Key', cell: (index) => keySummary(table, index.KeySchema) },
  {
    title: 'Projection',
    kind: 'text',
    cell: ({ Projection }) => visible(Projection.NonKeyAttributes?.join(', ') ?? words(Projection.ProjectionType)),
  },
  { title: 'Items', kind: 'number', cell: (index) => count(index.ItemCount) },
  { title: 'Size', kind: 'number', cell: (index) => bytes(index.IndexSizeBytes) },
];

/** @param {import('./table.js').TabProps} props */
export default function Details({ table }) {
  const { TableName, TableArn, StreamSpecification: stream } = table;
  const expiry = useLoad(() => call('DescribeTimeToLive', { TableName }), [table.TableStatus]);
  const tags = useLoad(() => call('ListTagsOfResource', { ResourceArn: TableArn }), [table.TableStatus]);
  const [confirmation, setConfirmation] = useState(/** @type {string | undefined} */ (undefined));
  const settings = facts([
    ['ARN', html`<code>${TableArn}</code>`],
    ['Created', time(table.CreationDateTime)],
    ['Key', keySummary(table, table.KeySchema)],
    ['Capacity', billing(table)],
    ['Stream', stream?.StreamEnabled ? words(stream.StreamViewType) : 'Off'],
    ['Time to live', shown(expiry, ({ TimeToLiveDescription: { AttributeName } }) => visible(AttributeName ?? 'Off'))],
    ['Deletion protection', table.DeletionProtectionEnabled ? 'On' : 'Off'],
    [
      'Tags',
      shown(tags, ({ Tags = [] }) =>
        Tags.length === 0
          ? 'None'
          : Tags.map((tag) => html`<bdi class="chip">${visible(`${tag.Key} = ${tag.Value}`)}</bdi>`),
      ),
    ],
  ]);
  return html`
    ${card(
      'Settings',
      settings,
      button('Delete table…', () => setConfirmation('')),
    )}
    ${card('Indexes', grid(indexColumns(table), indexesOf(table), 'The table has no secondary indexes.'))}
    ${
      confirmation !== undefined &&
      dialog({
        title: 'Delete table',
        content: html`<p>This deletes <strong>${TableName}</strong> with all its items and indexes.</p>
          ${field("Type the table's name to confirm", input(confirmation, setConfirmation))}`,
        verb: 'Delete table',
        act: () => call('DeleteTable', { TableName }).then(() => (location.hash = '#/tables')),
        isDangerous: true,
        isIncomplete: confirmation !== TableName,
        onClose: () => setConfirmation(undefined),
      })
    }
  `;
}
