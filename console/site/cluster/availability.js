import { useState } from 'preact/hooks';
import { count, duration, millis, percent, time, visible, words } from '../ui/format.js';
import { listing } from '../ui/grid.js';
import { useLoad } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { button, card, choice, figure, heading, shown } from '../ui/parts.js';
import { unanswered } from './alarms.js';
import { REFRESH_MILLIS } from './calls.js';
import { trafficFigures } from './overview.js';
import { describeAvailability, SPANS, together, trafficPlots } from './traffic.js';

/** @import {Column} from '../ui/grid.js' */
/** @typedef {Availability['Subjects'][number]} Subject */

/** @type {[string, string][]} */
const MEASURES = [
  ['SERVER', 'Server'],
  ['CANARY', 'Canaries'],
  ['APPLICATION', 'Applications'],
];
const SUBJECTS_MAX = 200;

/** @param {(subject: Subject) => void} choose @returns {Column<Subject>[]} */
const subjectColumns = (choose) => [
  {
    title: 'Name',
    cell: (subject) =>
      html`<button type="button" class="link value" onClick=${() => choose(subject)}>${visible(subject.Name) || '–'}</button>`,
  },
  { title: 'Of', cell: (subject) => visible(subject.Account) },
  {
    title: 'Requests',
    kind: 'number',
    cell: (each) => count(together(each).requests),
    rank: (each) => together(each).requests,
  },
  { title: 'Failed', kind: 'number', cell: (each) => count(together(each).failed) },
  { title: 'Reads', kind: 'number', cell: ({ Reads }) => percent(Reads.Availability) },
  { title: 'Writes', kind: 'number', cell: ({ Writes }) => percent(Writes.Availability) },
  {
    title: 'Reads, p99',
    kind: 'number',
    cell: ({ Reads }) => millis(Reads.P99Millis),
    rank: ({ Reads }) => Reads.P99Millis ?? 0,
  },
  {
    title: 'Writes, p99',
    kind: 'number',
    cell: ({ Writes }) => millis(Writes.P99Millis),
    rank: ({ Writes }) => Writes.P99Millis ?? 0,
  },
];

/** @type {Column<Availability['Silences'][number]>[]} */
const SILENCE_COLUMNS = [
  { title: 'From', cell: ({ From }) => time(From) },
  { title: 'Lasted', kind: 'number', cell: ({ From, To }) => duration(To - From) },
];

/** @type {Column<Availability['Nodes'][number]>[]} */
const NODE_COLUMNS = [
  { title: 'Node', cell: (node) => (node.Answer === 'ANSWERED' ? node.Name : `${node.Name} (${words(node.Answer)})`) },
  { title: 'Reads', kind: 'number', cell: ({ Reads }) => percent(Reads?.Availability) },
  { title: 'Writes', kind: 'number', cell: ({ Writes }) => percent(Writes?.Availability) },
  { title: 'Silent', kind: 'number', cell: (node) => duration(node.SilentSeconds) },
];

export default function AvailabilityPage() {
  const [seconds, setSeconds] = useState(SPANS[1][0]);
  const [Measure, setMeasure] = useState(MEASURES[0][0]);
  const [subject, setSubject] = useState(/** @type {Subject | undefined} */ (undefined));
  const request = { Measure, Account: subject?.Account, Name: subject?.Name, Subjects: SUBJECTS_MAX };
  const traffic = useLoad(() => describeAvailability(seconds, request), [seconds, request], 2 * REFRESH_MILLIS);
  const filter = { label: 'Find by name', text: (/** @type {Subject} */ each) => `${each.Account} ${each.Name}` };
  return html`${heading(
    'Availability',
    subject ? `${visible(subject.Name)} of ${visible(subject.Account)}` : 'The part of requests that succeed.',
    [
      subject && button('Show all', () => setSubject(undefined)),
      choice('Measured by', Measure, (chosen) => (setMeasure(chosen), setSubject(undefined)), MEASURES),
      choice('Time span', seconds, setSeconds, SPANS),
    ],
  )}
  ${shown(traffic, (answer) => [
    unanswered(answer.Nodes.filter((node) => node.Answer !== 'ANSWERED').map((node) => node.Name)),
    html`<div class="figures">
      ${trafficFigures(answer)}
      ${figure('Without an answer', duration(answer.SilentSeconds), 'from any router', answer.SilentSeconds > 0 ? 'warn' : 'plain')}
    </div>`,
    trafficPlots(answer),
    card(
      `By ${Measure === 'SERVER' ? 'table' : 'name'}: most failures first, ${SUBJECTS_MAX} at most`,
      listing({
        columns: subjectColumns(setSubject),
        rows: answer.Subjects,
        filter,
        whenEmpty: 'Nothing was measured in this time.',
      }),
    ),
    html`<div class="columns">
      ${card('By node', listing({ columns: NODE_COLUMNS, rows: answer.Nodes, whenEmpty: 'No node has answered.' }))}
      ${card('Times without an answer', listing({ columns: SILENCE_COLUMNS, rows: answer.Silences.toReversed(), whenEmpty: 'None.' }))}
    </div>`,
  ])}`;
}
