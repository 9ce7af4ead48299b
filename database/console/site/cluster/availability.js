import { useState } from 'preact/hooks';
import { count, duration, millis, percent, time, visible, words } from '../ui/format.js';
import { listing } from '../ui/grid.js';
import { html } from '../ui/html.js';
import { badge, button, card, choice, figure, heading, shown } from '../ui/parts.js';
import { processName } from './calls.js';
import {
  availabilityFigure,
  gaps,
  requestFigures,
  SPANS,
  together,
  trafficPlots,
  useAvailability,
  useCanaries,
} from './traffic.js';

/** @import {Column} from '../ui/grid.js' */
/** @typedef {Availability['Subjects'][number]} Subject */

/** @type {[string, string][]} */
const MEASURES = [
  ['SERVER', 'Server'],
  ['CANARY', 'Canaries'],
  ['APPLICATION', 'Applications'],
];
/** @type {Record<string, string>} */
const CAUSES = {
  STOPPED: 'Stopped',
  DIED: 'Crashed or killed',
  FROZEN: 'Frozen',
  UNHEARD: 'Unreachable',
  NOT_READY: 'No quorum or no leader',
};
const SUBJECTS_MAX = 200;
/** What the name and the account of a subject are, by measure. @type {Record<string, string[]>} */
const SUBJECT_TITLES = {
  SERVER: ['Table', 'Account'],
  CANARY: ['Endpoint', 'From zone'],
  APPLICATION: ['Application', 'Account'],
};

/** @param {string[]} titles @param {(subject: Subject) => void} choose @returns {Column<Subject>[]} */
const subjectColumns = ([name, account], choose) => [
  {
    title: name,
    cell: (subject) =>
      html`<button type="button" class="link value" onClick=${() => choose(subject)}>${visible(subject.Name) || '–'}</button>`,
  },
  { title: account, cell: (subject) => visible(subject.Account) },
  {
    title: 'Requests',
    kind: 'number',
    cell: (each) => count(together(each).requests),
    rank: (each) => together(each).requests,
  },
  { title: 'Failed', kind: 'number', cell: (each) => count(together(each).failed) },
  { title: 'Read availability', kind: 'number', cell: ({ Reads }) => percent(Reads.Availability) },
  { title: 'Write availability', kind: 'number', cell: ({ Writes }) => percent(Writes.Availability) },
  {
    title: 'Read latency, p99',
    kind: 'number',
    cell: ({ Reads }) => millis(Reads.P99Millis),
    rank: ({ Reads }) => Reads.P99Millis ?? 0,
  },
  {
    title: 'Write latency, p99',
    kind: 'number',
    cell: ({ Writes }) => millis(Writes.P99Millis),
    rank: ({ Writes }) => Writes.P99Millis ?? 0,
  },
];

/** @type {Column<Silence & {of: View}>[]} */
const SILENCE_COLUMNS = [
  { title: 'Node', cell: (silence) => silence.of },
  { title: 'Start', cell: ({ From }) => time(From) },
  { title: 'Duration', kind: 'number', cell: ({ From, To }) => duration(To - From) },
  { title: 'Cause', cell: ({ Cause }) => Cause && (CAUSES[Cause] ?? words(Cause)) },
];

/**
 * Returns the outages of the service and of single nodes, the newest first.
 * @param {Availability} answer
 */
const silences = ({ Silences, Nodes }) =>
  [
    ...Silences.map((each) => ({ ...each, of: badge('All', 'bad') })),
    ...Nodes.flatMap((node) => node.Silences.map((each) => ({ ...each, of: processName(node.Name) }))),
  ].sort((a, b) => b.From - a.From);

/** @type {Column<Availability['Nodes'][number]>[]} */
const NODE_COLUMNS = [
  { title: 'Node', cell: (node) => [processName(node.Name), ' ', node.Answer === 'NO_ANSWER' && badge('Down', 'bad')] },
  { title: 'Reads', kind: 'number', cell: ({ Reads }) => percent(Reads?.Availability) },
  { title: 'Writes', kind: 'number', cell: ({ Writes }) => percent(Writes?.Availability) },
  { title: 'Downtime', kind: 'number', cell: (node) => duration(node.SilentSeconds) },
];

export default function AvailabilityPage() {
  const [seconds, setSeconds] = useState(SPANS[1][0]);
  const [Measure, setMeasure] = useState(MEASURES[0][0]);
  const [subject, setSubject] = useState(/** @type {Subject | undefined} */ (undefined));
  const request = { Measure, Account: subject?.Account, Name: subject?.Name, Subjects: SUBJECTS_MAX };
  const traffic = useAvailability(seconds, request);
  const canaries = useCanaries();
  const filter = { label: 'Find by name', text: (/** @type {Subject} */ each) => `${each.Account} ${each.Name}` };
  return html`${heading(
    'Availability',
    subject
      ? `${visible(subject.Name)}, ${SUBJECT_TITLES[Measure][1].toLowerCase()} ${visible(subject.Account)}`
      : 'The share of requests that succeed, or of the time without an outage if that is lower.',
    [
      subject && button('Show all', () => setSubject(undefined)),
      choice('Measured by', Measure, (chosen) => (setMeasure(chosen), setSubject(undefined)), MEASURES),
      choice('Time span', seconds, setSeconds, SPANS),
    ],
  )}
  ${shown(traffic, (answer) => [
    gaps(answer),
    html`<div class="figures">
      ${availabilityFigure(answer, canaries)}${requestFigures(answer)}
      ${figure('Outage', duration(answer.SilentSeconds), 'Time without service', answer.SilentSeconds > 0 ? 'warn' : 'plain')}
    </div>`,
    trafficPlots(answer),
    card(
      `By ${SUBJECT_TITLES[Measure][0].toLowerCase()}: most failures first, ${SUBJECTS_MAX} at most`,
      listing({
        columns: subjectColumns(SUBJECT_TITLES[Measure], setSubject),
        rows: answer.Subjects,
        filter,
        whenEmpty: 'Nothing was measured in this time span.',
      }),
    ),
    html`<div class="columns">
      ${card('By node', listing({ columns: NODE_COLUMNS, rows: answer.Nodes, whenEmpty: 'No node has answered.' }))}
      ${card('Outages', listing({ columns: SILENCE_COLUMNS, rows: silences(answer), whenEmpty: 'None.' }))}
    </div>`,
  ])}`;
}
