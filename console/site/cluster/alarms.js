import { time, visible, words } from '../ui/format.js';
import { listing } from '../ui/grid.js';
import { html } from '../ui/html.js';
import { badge, card, heading, notice, shown } from '../ui/parts.js';
import { useAnswer } from './calls.js';

/** @type {import('../ui/grid.js').Column<Alarm>[]} */
export const ALARM_COLUMNS = [
  {
    title: 'Severity',
    cell: ({ Severity, Until }) => badge(words(Severity), Until ? 'plain' : Severity === 'CRITICAL' ? 'bad' : 'warn'),
  },
  {
    title: 'Alarm',
    kind: 'text',
    cell: (alarm) =>
      html`<strong>${alarm.Name}</strong> ${alarm.Subject && html`<bdi class="chip">${visible(alarm.Subject)}</bdi>`}
        <div>${visible(alarm.Message, 1000)}</div><code class="muted">${alarm.Page}</code>`,
  },
  { title: 'Raised by', cell: (alarm) => alarm.Nodes.join(', ') },
  { title: 'Since', cell: (alarm) => time(alarm.Since) },
];

/** @param {string[]} names */
export const unanswered = (names) =>
  names.length > 0 && notice(`These nodes have not answered, so their part is missing: ${names.join(', ')}.`, 'warn');

export default function Alarms() {
  const alarms = useAnswer('ListAlarms');
  const until = { title: 'Until', cell: (/** @type {Alarm} */ alarm) => time(alarm.Until) };
  return html`${heading('Alarms', 'Each names the page of the manual that says what to do.')}
  ${shown(alarms, (answer) => [
    unanswered(answer.Nodes.filter((node) => node.Answer !== 'ANSWERED').map((node) => node.Name)),
    card('Firing', listing({ columns: ALARM_COLUMNS, rows: answer.Alarms, whenEmpty: 'No alarm is firing.' })),
    card(
      'Ended',
      listing({ columns: [...ALARM_COLUMNS, until], rows: answer.Ended, whenEmpty: 'No alarm has ended lately.' }),
    ),
  ])}`;
}
