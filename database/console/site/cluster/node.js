// One node: what it is, and its metrics over time.
import { useRef, useState } from 'preact/hooks';
import { bytes, count, counted, duration, rate, time } from '../ui/format.js';
import { html } from '../ui/html.js';
import { badge, card, choice, facts, heading, manualLink, notice, shown, status } from '../ui/parts.js';
import { plotCard } from '../ui/plot.js';
import { useAnswer, useNodes } from './calls.js';
import { METRIC_SPANS, stepTimes, valuesOf } from './metrics.js';

/** @typedef {[metric: string, label: string, hue: string, style?: {isDashed?: boolean, isFilled?: boolean}]} Drawn */

const FILLED = { isFilled: true };
const DASHED = { isDashed: true };

/** @type {{title: string, format: (value: number) => string, lines: Drawn[]}[]} */
const PLOTS = [
  {
    title: 'CPU utilization',
    format: (value) => `${rate(Math.round(value * 100) / 100)} %`,
    lines: [
      ['CPUUtilization', 'Process, of all processors', 'reads', FILLED],
      ['LoadPercent', 'Storage threads', 'writes'],
    ],
  },
  {
    title: 'Memory',
    format: bytes,
    lines: [
      ['ResidentBytes', 'Process', 'reads', FILLED],
      ['HeapUsedBytes', 'Heap', 'writes'],
      ['HeapLimitBytes', 'Heap limit', 'writes', DASHED],
    ],
  },
  {
    title: 'Disk space',
    format: bytes,
    lines: [
      ['DiskFreeBytes', 'Free', 'reads', FILLED],
      ['DiskSizeBytes', 'Size', 'muted', DASHED],
    ],
  },
  {
    title: 'Data on disk',
    format: bytes,
    lines: [
      ['StoreBytes', 'Item files', 'reads', FILLED],
      ['ChangeLogBytes', 'Change log', 'writes'],
      ['BacklogBytes', 'Replication backlog', 'warn'],
    ],
  },
  {
    title: 'Replication lag, in log entries',
    format: count,
    lines: [
      ['ReplicaLagEntries', 'Followers of this node', 'reads', FILLED],
      ['UncommittedEntries', 'Not yet committed', 'writes'],
    ],
  },
  {
    title: 'Replicas',
    format: count,
    lines: [
      ['Replicas', 'All', 'reads', FILLED],
      ['Leaders', 'Leaders', 'writes'],
      ['LeaderlessReplicas', 'Without a leader', 'bad'],
    ],
  },
];

/** @param {ListedNode} node */
export const lackingReplicas = (node) =>
  Math.max(0, node.Replicas - (node.Answers ? (node.WholeReplicas ?? node.Replicas) : 0));

/** @param {ListedNode} node */
export const nodeStatus = (node) => (node.Answers && node.State !== 'AWAY' ? status(node.State) : badge('Down', 'bad'));

/** @param {Build} build */
const offeredLevel = ({ OfferedLevel, HighestLevel }) =>
  OfferedLevel < HighestLevel ? `${OfferedLevel} of ${HighestLevel}, held by its configuration` : `${OfferedLevel}`;

/** @param {ListedNode} node @returns {[string, View][]} */
export function nodeFacts(node) {
  const { Build } = node;
  const lacking = lackingReplicas(node);
  const replicas = html`${count(node.Replicas)} ${lacking > 0 && badge(`${count(lacking)} unhealthy`, 'warn')}`;
  return [
    ['Roles', node.Roles.join(', ') + (node.Rack ? ` in rack ${node.Rack}` : '')],
    ['Replicas', node.Answers || lacking > 0 ? replicas : '–'],
    ['Leader of', node.Answers ? counted(node.Leads, 'partition') : '–'],
    ['Build', Build ? Build.Version + (Build.Commit ? ` (${Build.Commit})` : '') : '–'],
    ['Offers level', Build ? offeredLevel(Build) : '–'],
  ];
}

/** @param {NodeMetrics} metrics @returns {[string, View][]} */
const processFacts = ({ Process, RpcAddress, To }) => [
  ['Client address', Process?.HttpAddress ?? '–'],
  ['Cluster address', RpcAddress || 'None'],
  ['Version', Process ? `${Process.Version}, feature level ${Process.FeatureLevel}` : '–'],
  ['Uptime', Process ? `${duration(Process.UptimeSeconds)}, since ${time(To - Process.UptimeSeconds)}` : '–'],
];

/** @param {NodeMetrics} metrics */
function plots(metrics) {
  const { To, StepSeconds, Process } = metrics;
  const times = stepTimes(metrics, To - (Process?.UptimeSeconds ?? 0), To);
  const cards = PLOTS.map(({ title, format, lines }) => {
    const drawn = lines.flatMap(([metric, label, hue, style]) => {
      const values = valuesOf(metrics, metric);
      return values.size > 0 ? { label, hue, values: times.map((began) => values.get(began)), ...style } : [];
    });
    return drawn.length > 0 && plotCard(title, times, drawn, format);
  });
  return html`<div class="columns two">${cards}</div>
    <p class="muted">Each point is the average of ${duration(StepSeconds)}. The plots begin when the node started.</p>`;
}

/** @param {NodeMetrics} metrics @param {NodeMetrics | undefined} last the latest answer of the node itself */
function absence({ Name, Answer }, last) {
  if (Answer === 'OLDER') {
    return notice(
      html`Node ${Name} is too old to report its version and metrics: it, or the node that serves this console, runs an
        earlier release or is held below feature level 10. ${manualLink('operate/upgrade', 'Finish the upgrade')}.`,
      'warn',
    );
  }
  return (
    Answer !== 'ANSWERED' &&
    notice(
      html`Node ${Name} is down or unreachable. ${last && `The plots show what it reported at ${time(last.To)}. `}
        ${manualLink('operate/failures', 'What to do')}`,
      'bad',
    )
  );
}

/** @param {{name: string}} props */
export function NodePage({ name }) {
  const [Seconds, setSeconds] = useState(METRIC_SPANS[0][0]);
  const metrics = useAnswer('DescribeNodeMetrics', { NodeName: name, Seconds });
  const node = useNodes().value?.Nodes.find((each) => each.Name === name);
  const answered = useRef(/** @type {Map<number, NodeMetrics>} */ (new Map())).current;
  if (metrics.value?.Process) {
    answered.set(Seconds, metrics.value);
  }
  return html`${heading(
    html`<a href="#/nodes">Nodes</a> <span class="muted">/</span> ${name}`,
    node && html`${nodeStatus(node)} Zone ${node.Zone}`,
    choice('Time span', Seconds, setSeconds, METRIC_SPANS),
  )}
  ${shown(metrics, (answer) => {
    const { Process } = answer;
    const last = answer.Answer === 'OLDER' ? undefined : answered.get(Seconds);
    const size =
      Process && `${counted(Process.Processors, 'processor')}, ${bytes(Process.MemoryBudgetBytes)} of memory`;
    return [
      absence(answer, last),
      Process &&
        Process.Nodes > 1 &&
        notice(`The ${Process.Nodes} nodes run in one process, and share its address, processors and memory.`),
      html`<div class="columns two">
        ${card('Process', facts(processFacts(answer)))}
        ${card('Resources', facts([...(node ? nodeFacts(node) : []), ['Limits', size ?? '–']]))}
      </div>`,
      last && plots(last),
    ];
  })}`;
}
