import { counted, time, visible } from '../ui/format.js';
import { listing } from '../ui/grid.js';
import { html } from '../ui/html.js';
import { badge, card, heading, manualLink, shown } from '../ui/parts.js';
import { missingNodes, nodeLink, processName, useAnswer } from './calls.js';
import { byCause } from './causes.js';

/** @import {Cause} from './causes.js' */

/** @param {string} name */
const alarmLink = (name) => manualLink(`reference/alarms#${name.toLowerCase()}`, name);

/** @param {Alarm} alarm */
const subject = ({ Subject }) => Subject && html`<bdi class="chip">${visible(Subject)}</bdi>`;

/** @param {Cause} cause */
function description({ title, node, alarms }) {
  const names = [...new Set(alarms.map((alarm) => alarm.Name))];
  const detail = (/** @type {Alarm} */ alarm) =>
    html`<li>${alarm.Name} ${subject(alarm)} ${visible(alarm.Message, 1000)}</li>`;
  return html`<div class="cause">
      ${title && html`<strong>${node === undefined ? title : nodeLink(node, title)}</strong>`} ${names.map(alarmLink)}
      ${!title && subject(alarms[0])}
    </div>
    <div>${visible(alarms[0].Message, 1000)}</div>
    ${
      alarms.length > 1 &&
      html`<details class="muted">
        <summary>${counted(alarms.length - 1, 'related alarm')}</summary>
        <ul>${alarms.slice(1).map(detail)}</ul>
      </details>`
    }`;
}

/** @param {Cause} cause */
function severity({ alarms }) {
  const isCritical = alarms.some((alarm) => alarm.Severity === 'CRITICAL');
  return badge(isCritical ? 'Critical' : 'Warning', alarms[0].Until ? 'plain' : isCritical ? 'bad' : 'warn');
}

/** @type {import('../ui/grid.js').Column<Cause>[]} */
const COLUMNS = [
  { title: 'Severity', cell: severity },
  { title: 'Alarm', kind: 'text', cell: description },
  {
    title: 'Raised by',
    cell: ({ alarms }) => [...new Set(alarms.flatMap((alarm) => alarm.Nodes))].sort().map(processName).join(', '),
  },
  { title: 'Since', cell: ({ alarms }) => time(Math.min(...alarms.map((alarm) => alarm.Since))) },
];

/** @type {import('../ui/grid.js').Column<Cause>} */
const UNTIL = { title: 'Until', cell: ({ alarms }) => time(Math.max(...alarms.map((alarm) => alarm.Until ?? 0))) };

/** @param {Alarm[]} alarms */
export const firingAlarms = (alarms) =>
  card('In alarm', listing({ columns: COLUMNS, rows: byCause(alarms), whenEmpty: 'No alarm is active.' }));

export default function Alarms() {
  const alarms = useAnswer('ListAlarms');
  return html`${heading('Alarms', 'One row for each cause. The name of an alarm links to what to do.')}
  ${shown(alarms, (answer) => [
    missingNodes(answer.Nodes),
    firingAlarms(answer.Alarms),
    card(
      'History',
      listing({ columns: [...COLUMNS, UNTIL], rows: byCause(answer.Ended), whenEmpty: 'No alarm has ended recently.' }),
    ),
  ])}`;
}
