import { useState } from 'preact/hooks';
import { count, counted, duration, millis, percent } from '../ui/format.js';
import { listing } from '../ui/grid.js';
import { html } from '../ui/html.js';
import { card, choice, failure, figure, heading, notice, outOfDate, shown } from '../ui/parts.js';
import { ALARM_COLUMNS } from './alarms.js';
import { archiveWarnings } from './archive.js';
import { REFRESH_MILLIS, useAnswer, useNodes } from './calls.js';
import { lackingReplicas } from './nodes.js';
import { gaps, SPANS, together, trafficPlots, useAvailability } from './traffic.js';

/** @param {OperatorCallAnswers['ListNodes'] | undefined} nodes @param {Alarm[] | undefined} alarms */
function health(nodes, alarms) {
  if (!nodes || !alarms) {
    return figure('Health', '…');
  }
  const lacking = nodes.Nodes.reduce((sum, node) => sum + lackingReplicas(node), 0);
  if (nodes.HeardBy) {
    return figure('Health', 'No quorum', 'The control plane does not answer', 'bad');
  }
  if (lacking > 0) {
    return figure('Health', 'Degraded', html`<a href="#/nodes">${counted(lacking, 'replica')} not whole</a>`, 'warn');
  }
  const isCritical = alarms.some((alarm) => alarm.Severity === 'CRITICAL');
  return alarms.length > 0
    ? figure('Health', counted(alarms.length, 'alarm'), 'All replicas whole', isCritical ? 'bad' : 'warn')
    : figure('Health', 'Healthy', 'All replicas whole', 'good');
}

/** @param {ListedNode[]} nodes */
function nodesFigure(nodes) {
  const answering = nodes.filter((node) => node.Answers).length;
  const zones = new Set(nodes.map((node) => node.Zone)).size;
  return figure(
    'Nodes',
    `${answering} of ${nodes.length}`,
    `answer, in ${counted(zones, 'zone')}`,
    answering < nodes.length ? 'warn' : 'plain',
  );
}

/**
 * Shows the lower of two parts: of the requests that succeeded, and of the time without an outage.
 * @param {Availability} answer @param {Alarm[]} alarms
 */
function availabilityFigure(answer, alarms) {
  const { SilentSeconds, MeasuredSeconds, Objective } = answer;
  const ofRequests = together(answer).availability;
  const part =
    SilentSeconds > 0 ? Math.min(ofRequests ?? 1, Math.max(0, 1 - SilentSeconds / MeasuredSeconds)) : ofRequests;
  const canariesFail = alarms.some(({ Name }) => Name === 'CanaryFails' || Name === 'CanaryBurnsFast');
  const notes = [
    `Objective ${percent(Objective)}`,
    SilentSeconds > 0 && `outage ${duration(SilentSeconds)}`,
    canariesFail && 'canaries fail',
  ];
  const tone = canariesFail || (part ?? 1) < Objective ? 'bad' : 'plain';
  return figure(
    'Availability',
    percent(canariesFail && part === 1 ? undefined : part),
    notes.filter(Boolean).join(', '),
    tone,
  );
}

/** @param {Availability} answer @param {Alarm[]} alarms */
export function trafficFigures(answer, alarms = []) {
  const { requests, failed } = together(answer);
  return [
    availabilityFigure(answer, alarms),
    figure('Requests', count(requests), `${count(failed)} failed`),
    figure('Reads, p99', millis(answer.Reads.P99Millis), `Median ${millis(answer.Reads.P50Millis)}`),
    figure('Writes, p99', millis(answer.Writes.P99Millis), `Median ${millis(answer.Writes.P50Millis)}`),
  ];
}

/** @param {Availability} answer */
const plots = (answer) => [gaps(answer), trafficPlots(answer)];

export default function Overview() {
  const [seconds, setSeconds] = useState(SPANS[0][0]);
  const nodes = useNodes();
  const alarms = useAnswer('ListAlarms');
  const archive = useAnswer('DescribeArchive', {}, 6 * REFRESH_MILLIS);
  const traffic = useAvailability(seconds, { Subjects: 0 });
  const firing = alarms.value?.Alarms ?? [];
  const error = nodes.error ?? alarms.error;
  const silentSeconds = traffic.value?.SilentSeconds ?? 0;
  return html`
    ${heading('Overview', location.host, choice('Time span', seconds, setSeconds, SPANS))} ${failure(error ?? traffic.error)}
    <div class="figures">
      ${error ? figure('Health', 'Unknown', 'The last call has failed', 'bad') : health(nodes.value, alarms.value?.Alarms)}
      ${nodes.value && !error ? nodesFigure(nodes.value.Nodes) : figure('Nodes', error ? '–' : '…')}
      ${traffic.value && (traffic.error ? figure('Availability', 'Unknown', 'The last call has failed', 'bad') : trafficFigures(traffic.value, firing))}
    </div>
    ${archive.value && archiveWarnings(archive.value)}
    ${firing.length > 0 && card('Alarms', listing({ columns: ALARM_COLUMNS, rows: firing, whenEmpty: '' }))}
    ${silentSeconds >= 1 && notice(html`Requests could not be served for ${duration(silentSeconds)} of this time. <a href="#/availability">Availability</a> says when.`, 'warn')}
    ${traffic.error === undefined ? shown(traffic, plots) : traffic.value && [outOfDate(), plots(traffic.value)]}
  `;
}
