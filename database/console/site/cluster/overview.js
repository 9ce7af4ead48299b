import { useState } from 'preact/hooks';
import { counted, duration } from '../ui/format.js';
import { html } from '../ui/html.js';
import { choice, failure, figure, heading, notice, outOfDate, shown } from '../ui/parts.js';
import { firingAlarms } from './alarms.js';
import { archiveWarnings } from './archive.js';
import { REFRESH_MILLIS, useAnswer, useNodes } from './calls.js';
import { byCause } from './causes.js';
import { lackingReplicas } from './node.js';
import {
  availabilityFigure,
  gaps,
  requestFigures,
  SPANS,
  trafficPlots,
  useAvailability,
  useCanaries,
} from './traffic.js';

/** @param {OperatorCallAnswers['ListNodes'] | undefined} nodes @param {Alarm[] | undefined} alarms */
function health(nodes, alarms) {
  if (!nodes || !alarms) {
    return figure('Health', '…');
  }
  const lacking = nodes.Nodes.reduce((sum, node) => sum + lackingReplicas(node), 0);
  if (nodes.HeardBy) {
    return figure('Health', 'No quorum', 'The control plane is unreachable', 'bad');
  }
  if (lacking > 0) {
    return figure('Health', 'Degraded', html`<a href="#/nodes">${counted(lacking, 'unhealthy replica')}</a>`, 'warn');
  }
  const isCritical = alarms.some((alarm) => alarm.Severity === 'CRITICAL');
  return alarms.length > 0
    ? figure(
        'Health',
        counted(byCause(alarms).length, 'alarm'),
        'All replicas are healthy',
        isCritical ? 'bad' : 'warn',
      )
    : figure('Health', 'Healthy', 'All replicas are healthy', 'good');
}

/** @param {ListedNode[]} nodes */
function nodesFigure(nodes) {
  const answering = nodes.filter((node) => node.Answers).length;
  const zones = new Set(nodes.map((node) => node.Zone)).size;
  return figure(
    'Nodes up',
    `${answering} of ${nodes.length}`,
    `In ${counted(zones, 'zone')}`,
    answering < nodes.length ? 'warn' : 'plain',
  );
}

/** @param {Availability} answer */
const plots = (answer) => [gaps(answer), trafficPlots(answer)];

export default function Overview() {
  const [seconds, setSeconds] = useState(SPANS[0][0]);
  const nodes = useNodes();
  const alarms = useAnswer('ListAlarms');
  const archive = useAnswer('DescribeArchive', { StartAfter: 0 }, 6 * REFRESH_MILLIS);
  const traffic = useAvailability(seconds, { Subjects: 0 });
  const canaries = useCanaries();
  const firing = alarms.value?.Alarms ?? [];
  const error = nodes.error ?? alarms.error;
  const silentSeconds = traffic.value?.SilentSeconds ?? 0;
  return html`
    ${heading('Overview', location.host, choice('Time span', seconds, setSeconds, SPANS))} ${failure(error ?? traffic.error)}
    <div class="figures">
      ${error ? figure('Health', 'Unknown', 'The last request failed', 'bad') : health(nodes.value, alarms.value?.Alarms)}
      ${nodes.value && !error ? nodesFigure(nodes.value.Nodes) : figure('Nodes up', error ? '–' : '…')}
      ${traffic.value && (traffic.error ? figure('Availability', 'Unknown', 'The last request failed', 'bad') : [availabilityFigure(traffic.value, canaries), requestFigures(traffic.value)])}
    </div>
    ${archive.value && archiveWarnings(archive.value)}
    ${firing.length > 0 && firingAlarms(firing)}
    ${silentSeconds >= 1 && notice(html`The cluster could not serve requests for ${duration(silentSeconds)} of this time span. <a href="#/availability">Availability</a> shows when.`, 'warn')}
    ${traffic.error === undefined ? shown(traffic, plots) : traffic.value && [outOfDate(), plots(traffic.value)]}
  `;
}
