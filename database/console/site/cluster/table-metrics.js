// The tab Monitor of a table.
import { h } from 'preact';
import { useState } from 'preact/hooks';
import { isOperator, OPERATORS_KEY } from '../api/client.js';
import { count, rate, time } from '../ui/format.js';
import { useLoad } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { choice, empty, field, figure, notice, select, shown } from '../ui/parts.js';
import { plotCard } from '../ui/plot.js';
import { missingNodes, useAnswer } from './calls.js';
import { METRIC_SPANS, stepTimes, valuesOf } from './metrics.js';
import { gaps, requestFigures, trafficCards, useAvailability, YOUNG_SECONDS } from './traffic.js';

/** Nodes that start within this time count as started together. */
const START_SECONDS = 60;

/** @param {TableMetrics} metrics */
const starts = ({ Nodes }) => Nodes.flatMap((node) => node.Since ?? []);

/**
 * Says what the sums lack, except for nodes that are down: the requests lack those as well.
 * @param {TableMetrics} metrics
 */
function capacityGaps(metrics) {
  const first = Math.max(metrics.From, Math.min(...starts(metrics)) + START_SECONDS);
  const late = metrics.Nodes.filter(({ Since = 0 }) => Since > first);
  const full = metrics.Nodes.filter((node) => node.Full).map((node) => node.Name);
  return [
    missingNodes(metrics.Nodes.filter((node) => node.Answer === 'OLDER')),
    late.length > 0 &&
      notice(
        `Capacity and throttle events include a node only since its start: ${late.map((node) => `${node.Name} since ${time(node.Since)}`).join(', ')}.`,
      ),
    full.length > 0 &&
      notice(
        `These nodes count as many tables and indexes as they can, and may lack this one: ${full.join(', ')}.`,
        'warn',
      ),
  ];
}

/** @param {TableMetrics} metrics @param {string | undefined} index */
function capacityFigures(metrics, index) {
  const sum = (/** @type {string} */ name) => [...valuesOf(metrics, name, index).values()].reduce((a, b) => a + b, 0);
  const [reads, writes] = [sum('ConsumedReadCapacityUnits'), sum('ConsumedWriteCapacityUnits')];
  const events = sum('ReadThrottleEvents') + sum('WriteThrottleEvents');
  return [
    figure('Consumed units', count(reads + writes), `${count(reads)} read, ${count(writes)} write`),
    figure('Throttle events', count(events), '', events > 0 ? 'warn' : 'plain'),
  ];
}

/** @param {TableMetrics} metrics @param {string | undefined} index @param {Throughput | undefined} provisioned */
function capacityCards(metrics, index, provisioned) {
  const { To, StepSeconds } = metrics;
  const since = Math.min(To, ...starts(metrics));
  const times = stepTimes(metrics, since, To - YOUNG_SECONDS);
  const perSecond = (/** @type {string} */ name) => {
    const sums = valuesOf(metrics, name, index);
    return times.map((began) =>
      began + StepSeconds > since ? (sums.get(began) ?? 0) / Math.min(StepSeconds, To - began) : undefined,
    );
  };
  /** @type {(access: 'Read' | 'Write', hue: string) => View} */
  const usage = (access, hue) => {
    const units = provisioned?.[`${access}CapacityUnits`];
    const consumed = { label: 'Consumed', hue, values: perSecond(`Consumed${access}CapacityUnits`), isFilled: true };
    const limit = { label: 'Provisioned now', hue: 'muted', values: times.map(() => units), isDashed: true };
    return plotCard(`${access} usage, in units per second`, times, units ? [consumed, limit] : [consumed], rate);
  };
  const events = [
    { label: 'Reads', hue: 'reads', values: perSecond('ReadThrottleEvents') },
    { label: 'Writes', hue: 'writes', values: perSecond('WriteThrottleEvents') },
  ];
  return [
    usage('Read', 'reads'),
    usage('Write', 'writes'),
    plotCard('Throttle events per second', times, events, rate),
  ];
}

/** @param {{table: Table}} props */
function Plots({ table }) {
  const { TableName, TableArn, GlobalSecondaryIndexes: indexes = [] } = table;
  const Account = TableArn.split(':')[4];
  const [Seconds, setSeconds] = useState(METRIC_SPANS[0][0]);
  const [indexName, setIndexName] = useState('');
  const traffic = useAvailability(Seconds, { Account, Name: TableName, Subjects: 0 });
  const usage = useAnswer('DescribeTableMetrics', { Account, Table: TableName, Seconds });
  const index = indexes.find((each) => each.IndexName === indexName);
  /** @type {[string, string][]} */
  const owners = indexes.map(({ IndexName }) => [IndexName, `Index ${IndexName}`]);
  return html`<div class="heading">
      <div class="fields">
        <a class="button" href="#/partitions/${TableName}/${Account}">Partitions</a>
        ${owners.length > 0 && field('Capacity and throttle events of', select(indexName, setIndexName, [['', 'The table'], ...owners]))}
      </div>
      ${choice('Time span', Seconds, setSeconds, METRIC_SPANS)}
    </div>
    ${shown(traffic, (answer) =>
      shown(usage, (metrics) => {
        const { requests, latency, errors } = trafficCards(answer);
        const capacity = capacityCards(metrics, index?.IndexName, (index ?? table).ProvisionedThroughput);
        return [
          gaps(answer),
          capacityGaps(metrics),
          html`<div class="figures">${requestFigures(answer)}${capacityFigures(metrics, index?.IndexName)}</div>
            <div class="columns two">${requests}${latency}${capacity}${errors}</div>`,
        ];
      }),
    )}`;
}

/** @param {{table: Table}} props */
export default function Monitor({ table }) {
  return shown(useLoad(isOperator, []), (operates) =>
    operates ? h(Plots, { table }) : empty(`The metrics of a table need ${OPERATORS_KEY}.`),
  );
}
