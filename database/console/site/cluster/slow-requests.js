import { count, counted, millis, time, visible, words } from '../ui/format.js';
import { listing } from '../ui/grid.js';
import { html } from '../ui/html.js';
import { card, heading, notice, shown } from '../ui/parts.js';
import { REFRESH_MILLIS, missingNodes, nodeLink, processName, useAnswer } from './calls.js';

const REQUEST = { Limit: 1000 };

/** @param {SlowRequest} request */
const stages = ({ Stages }) => Stages.map((each) => `${words(each.Stage)} ${millis(each.Millis)}`).join(', ');

/** @type {import('../ui/grid.js').Column<SlowRequest>[]} */
const COLUMNS = [
  { title: 'Time', cell: (each) => html`<time>${time(each.Time)}</time>` },
  { title: 'Took', kind: 'number', cell: (each) => millis(each.Millis), rank: (each) => each.Millis },
  {
    title: 'Request',
    kind: 'text',
    cell: (each) =>
      html`<div>
          ${each.Operation} <bdi>${visible(each.Tables.join(', '))}</bdi>
          ${each.Outcome !== 'SUCCESS' && ` (${each.Outcome})`}
        </div>
        <div class="muted">${each.RequestId}</div>`,
  },
  { title: 'Where the time went', kind: 'text', cell: stages },
  { title: 'Received by', cell: (each) => processName(each.Node) },
  {
    title: 'Slowest partition',
    cell: ({ SlowestCall }) => SlowestCall && html`${SlowestCall.Partition} on ${nodeLink(SlowestCall.Node)}`,
  },
];

/** @type {import('../ui/grid.js').Column<StageCount>[]} */
const STAGE_COLUMNS = [
  { title: 'Stage', cell: (each) => words(each.Stage) },
  { title: 'Requests', kind: 'number', cell: (each) => count(each.Requests) },
];

export default function SlowRequestsPage() {
  const slow = useAnswer('ListSlowRequests', REQUEST, 2 * REFRESH_MILLIS);
  return html`${heading('Slow requests', 'The newest 1,000 of the last hour. They have no keys and no values.')}
  ${shown(slow, (answer) => [
    missingNodes(answer.Nodes),
    answer.Dropped > 0 && notice(`Up to ${counted(answer.Dropped, 'more slow request')} are not kept.`),
    answer.SlowestStages.length > 0 &&
      card('What took longest', listing({ columns: STAGE_COLUMNS, rows: answer.SlowestStages, whenEmpty: '' })),
    card(
      'Requests',
      listing({
        columns: COLUMNS,
        rows: answer.Requests,
        filter: {
          label: 'Find a table, operation or request ID',
          text: (each) => [...each.Tables, each.Operation, each.RequestId].join(' '),
        },
        whenEmpty: 'No slow request is known.',
      }),
    ),
  ])}`;
}
