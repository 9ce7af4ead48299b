// The settings of a table.
import { h } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../api/client.js';
import { indexesOf } from '../items/search.js';
import { dialog } from '../ui/dialog.js';
import { bytes, count, time, visible, words } from '../ui/format.js';
import { grid } from '../ui/grid.js';
import { useAction, useLoad } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { button, card, facts, failure, field, input, shown, status } from '../ui/parts.js';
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

/** @param {{TableName: string}} props */
function Insights({ TableName }) {
  const insights = useLoad(() => call('DescribeContributorInsights', { TableName }), []);
  const action = useAction();
  return shown(insights, ({ ContributorInsightsStatus }) => {
    const isOn = ContributorInsightsStatus.startsWith('ENABL');
    const request = { TableName, ContributorInsightsAction: isOn ? 'DISABLE' : 'ENABLE' };
    const turn = () => action.run(() => call('UpdateContributorInsights', request).then(insights.reload));
    return html`${isOn ? 'On' : 'Off'} · <button type="button" class="link" onClick=${turn}>Turn ${isOn ? 'off' : 'on'}</button>${failure(action.error)}`;
  });
}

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
    ['Counting of hot keys', h(Insights, { TableName })],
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
