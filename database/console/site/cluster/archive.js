import { bytes, count, counted, duration, time, visible, words } from '../ui/format.js';
import { listing } from '../ui/grid.js';
import { html } from '../ui/html.js';
import { badge, card, figure, heading, notice, shown } from '../ui/parts.js';
import { nodeLink, ownerName, REFRESH_MILLIS, useAnswer } from './calls.js';

/** @import {Column} from '../ui/grid.js' */

/** @type {Column<Archive['Tables'][number]>[]} */
const TABLE_COLUMNS = [
  { title: 'Table', cell: (each) => html`<span class="value">${ownerName(each)}</span>` },
  { title: 'Account', cell: (each) => each.Account },
  { title: 'Recovery period', kind: 'number', cell: (each) => counted(each.Days, 'day') },
  { title: 'Earliest restore point', cell: (each) => time(each.Earliest) },
  { title: 'Latest restore point', cell: (each) => time(each.Latest) },
  { title: 'Lag', kind: 'number', cell: (each) => duration(each.LagSeconds), rank: (each) => each.LagSeconds ?? 0 },
  { title: 'Gaps', cell: ({ Gaps = [] }) => (Gaps.length > 0 ? badge(count(Gaps.length), 'warn') : 'None') },
];

/** @type {Column<Archive['Nodes'][number]>[]} */
const NODE_COLUMNS = [
  { title: 'Node', cell: (node) => [nodeLink(node.Node), ' ', !node.Answers && badge('Down', 'bad')] },
  { title: 'Pending upload', kind: 'number', cell: (node) => bytes(node.SpoolBytes) },
  { title: 'Oldest pending', kind: 'number', cell: (node) => duration(node.SpoolAgeSeconds) },
  { title: 'Lost', kind: 'number', cell: (node) => bytes(node.LostBytes) },
  { title: 'Last error', kind: 'text', cell: (node) => visible(node.Error ?? 'None') },
];

/** @type {Column<Archive['Findings'][number]>[]} */
const FINDING_COLUMNS = [
  { title: 'Type', cell: ({ Kind, Open }) => badge(words(Kind), Open ? 'bad' : 'plain') },
  { title: 'Found', cell: (each) => time(each.Found) },
  { title: 'Detail', kind: 'text', cell: (each) => visible(each.Detail, 1000) },
];

/** @type {Record<string, string>} */
const LOSS_KINDS = { BACKUP: 'Lost backup', WINDOW: 'Gap in recovery window', SHORT_BACKUP: 'Incomplete backup' };

/** @type {Record<string, string>} */
const STATES = { UNUSED: 'Not used yet', OPENING: 'Starting', OPEN: 'Active' };

/** @type {Column<Loss>[]} */
const LOSS_COLUMNS = [
  {
    title: 'Type',
    cell: ({ Kind, Id }) =>
      Id.startsWith('deletion-')
        ? badge('Deletion waits', 'warn')
        : badge(LOSS_KINDS[Kind], Kind === 'SHORT_BACKUP' ? 'warn' : 'bad'),
  },
  { title: 'Account', cell: (each) => each.Account },
  { title: 'Detail', kind: 'text', cell: (each) => visible(each.Detail, 1000) },
];

const NO_ARCHIVE = "The cluster has no archive: nothing can be backed up or restored. Set the key 'archive'.";

const FIRST_TABLES = "The lag and the list are those of the oldest tables. 'stator admin archive' shows all.";

const REACH =
  "These times are for 'stator admin restore'. A table's own recovery window begins when you turn recovery on.";

/** @param {Archive} archive */
export function archiveWarnings({ State, LostBackups = 0, LostWindows = 0 }) {
  const lost = `Lost: ${counted(LostBackups, 'backup')}, and restore points of ${counted(LostWindows, 'table')}.`;
  return [
    State === 'NONE' && notice(NO_ARCHIVE, 'warn'),
    LostBackups + LostWindows > 0 && notice(`${lost} Repair the archive, or run 'stator admin accept-loss'.`, 'bad'),
  ];
}

export default function ArchivePage() {
  const archive = useAnswer('DescribeArchive', { StartAfter: 0 }, 2 * REFRESH_MILLIS);
  return html`${heading('Archive', archive.value?.Location ?? 'Stores backups and the changes for point-in-time recovery.')}
  ${shown(archive, (answer) => {
    const lags = answer.Tables.flatMap((each) => each.LagSeconds ?? []);
    const rows = answer.Losses ?? [];
    const losses = [
      archiveWarnings(answer),
      rows.length > 0 && card('Losses', listing({ columns: LOSS_COLUMNS, rows, whenEmpty: '' })),
    ];
    return answer.State === 'NONE'
      ? losses
      : [
          losses,
          answer.Error && notice(visible(answer.Error, 1000), 'bad'),
          answer.LastTable !== undefined && notice(FIRST_TABLES, 'warn'),
          html`<div class="figures">
            ${figure('Status', STATES[answer.State], answer.Published && `Last updated ${time(answer.Published)}`)}
            ${figure('Size', bytes(answer.StoredBytes), counted(answer.Layers ?? 0, 'file'))}
            ${figure('Longest lag', duration(lags.length > 0 ? Math.max(...lags) : undefined), counted(answer.Tables.length, 'table'))}
          </div>`,
          answer.Findings.length > 0 &&
            card('Findings', listing({ columns: FINDING_COLUMNS, rows: answer.Findings, whenEmpty: '' })),
          card(
            'Tables',
            listing({
              columns: TABLE_COLUMNS,
              rows: answer.Tables,
              isStacked: true,
              filter: { label: 'Find a table', text: (each) => each.Table },
              whenEmpty: 'No table has point-in-time recovery or a backup.',
            }),
          ),
          notice(REACH),
          card(
            'Uploads by node',
            listing({
              columns: NODE_COLUMNS,
              rows: answer.Nodes,
              isStacked: true,
              whenEmpty: 'No node uploads changes.',
            }),
          ),
        ];
  })}`;
}
