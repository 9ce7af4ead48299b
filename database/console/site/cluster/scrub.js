import { count, counted, duration, time, words } from '../ui/format.js';
import { listing } from '../ui/grid.js';
import { html } from '../ui/html.js';
import { badge, card, figure, heading, notice, shown } from '../ui/parts.js';
import { nodeLink, ownerName, useListing } from './calls.js';

/** @import {Column} from '../ui/grid.js' */

/** @param {ScrubbedGroup} group */
const openFindings = (group) => (group.Findings ?? []).filter((finding) => finding.Open).length;

/** @param {ScrubbedGroup} group */
function state(group) {
  if (!group.Answers || group.Overdue) {
    return badge(group.Answers ? 'Overdue' : 'Unreachable', 'warn');
  }
  return group.Verified && !group.RunningPass
    ? badge('Verified', 'good')
    : badge(group.RunningPass ? 'Running' : 'Not yet due', 'plain');
}

/** @type {Column<ScrubbedGroup>[]} */
const COLUMNS = [
  { title: 'Table', cell: (group) => html`<span class="value">${ownerName(group)}</span>` },
  { title: 'Partition', kind: 'number', cell: (group) => group.Group },
  { title: 'Status', cell: state },
  { title: 'Last verified', cell: (group) => time(group.Verified), rank: (group) => group.AgeSeconds ?? 0 },
  { title: 'Replicas compared', cell: (group) => group.LastPass?.Copies.join(', ') ?? '–' },
  {
    title: 'Findings',
    cell: (group) =>
      group.Findings?.map(
        ({ Kind, Open, Node, Rows }) =>
          html`<div>${badge(words(Kind), Open ? 'bad' : 'plain')} ${Node} ${Rows > 0 && `(${counted(Rows, 'row')})`}</div>`,
      ),
  },
];

/** @type {Column<OperatorCallAnswers['ListScrubs']['Nodes'][number]>[]} */
const NODE_COLUMNS = [
  { title: 'Node', cell: (node) => nodeLink(node.Node) },
  { title: 'Last checked', cell: (node) => (node.Answers ? time(node.Checked) : badge('Down', 'bad')) },
  {
    title: 'Damaged files',
    kind: 'text',
    cell: (node) => node.DamagedFiles && (node.DamagedFiles.join(', ') || 'None'),
  },
];

const NO_SUMS = { verified: 0, open: 0, overdue: 0, oldest: 0 };

/** @param {ScrubbedGroup[]} groups */
function sum(groups, before = NO_SUMS) {
  const verified = groups.filter((group) => group.Verified);
  return {
    verified: before.verified + verified.length,
    open: groups.reduce((open, group) => open + openFindings(group), before.open),
    overdue: before.overdue + groups.filter((group) => group.Overdue).length,
    oldest: verified.reduce((age, group) => Math.max(age, group.AgeSeconds ?? 0), before.oldest),
  };
}

export default function Scrub() {
  const groups = useListing('ListScrubs', {
    rowsOf: (page) => page.Groups,
    order: (a, b) => openFindings(b) - openFindings(a) || Number(b.Overdue ?? false) - Number(a.Overdue ?? false),
    sum,
  });
  return html`${heading('Scrub', html`Compares the replicas of each partition. <code>stator admin scrub --now</code> starts a scrub.`)}
  ${shown(groups, ({ first, rows, read, next, sums: { verified, open, overdue, oldest } = NO_SUMS }) => {
    const soFar = next ? ' so far' : '';
    return [
      groups.extent,
      !first.On && notice('The scrub is off.', 'warn'),
      html`<div class="figures">
        ${figure('Verified', count(verified), `of ${counted(read, 'partition')}${soFar}`)}
        ${figure('Oldest verification', duration(verified > 0 ? oldest : undefined), soFar)}
        ${figure('Overdue', count(overdue), `partitions${soFar}`, overdue > 0 ? 'warn' : 'plain')}
        ${figure('Open findings', count(open), soFar, open > 0 ? 'bad' : 'plain')}
      </div>`,
      card(
        'Partitions',
        listing({
          columns: COLUMNS,
          rows,
          filter: { label: 'Find a table', text: (group) => group.Table },
          whenEmpty: 'None.',
        }),
      ),
      card('Data files', listing({ columns: NODE_COLUMNS, rows: first.Nodes, whenEmpty: 'None.' })),
    ];
  })}`;
}
