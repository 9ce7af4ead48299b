import { count, counted, duration, rate, visible } from '../ui/format.js';
import { listing } from '../ui/grid.js';
import { html } from '../ui/html.js';
import { badge, bar, card, empty, figure, heading, shown } from '../ui/parts.js';
import { missingNodes, ownerName, REFRESH_MILLIS, useAnswer } from './calls.js';

/** @import {Column} from '../ui/grid.js' */
/** @typedef {HotKey & {resource: Resource}} RankedKey */

const RESOURCES_MAX = 200;
/** @type {Record<string, string>} */
const LIMITS = {
  ProvisionedThroughput: 'provisioned capacity',
  KeyRangeThroughput: 'partition limit',
  MaxOnDemandThroughput: 'maximum on-demand throughput',
  AccountLimit: 'account quota',
};

/** @param {number} seconds @returns {Column<Resource>[]} */
function usageColumns(seconds) {
  const used = (/** @type {Usage} */ { ConsumedUnits, ProvisionedUnits }) => {
    const units = ConsumedUnits / seconds;
    const text = `${rate(units)} of ${count(ProvisionedUnits)}`;
    return ProvisionedUnits
      ? [text, bar(units / ProvisionedUnits, text, units > 0.9 * ProvisionedUnits ? 'warn' : 'good')]
      : rate(units);
  };
  const throttles = (/** @type {Usage} */ usage, /** @type {string} */ access) =>
    Object.entries(usage.Throttles ?? {})
      .filter(([, calls]) => calls > 0)
      .map(
        ([limit, calls]) => html`<div>${badge(counted(calls, access), 'warn')} by the ${LIMITS[limit] ?? limit}</div>`,
      );
  return [
    {
      title: 'Table',
      // The sum of the tables that exceed the routers' bound has no account.
      cell: (each) =>
        each.Account
          ? html`<a class="value" href="#/partitions/${each.Table}/${each.Account}">${ownerName(each)}</a>`
          : each.Table,
    },
    {
      title: 'Read units/s',
      kind: 'number',
      cell: (each) => used(each.Reads),
      rank: (each) => each.Reads.ConsumedUnits,
    },
    {
      title: 'Write units/s',
      kind: 'number',
      cell: (each) => used(each.Writes),
      rank: (each) => each.Writes.ConsumedUnits,
    },
    { title: 'Throttle events', cell: (each) => [throttles(each.Reads, 'read'), throttles(each.Writes, 'write')] },
    { title: 'Account', cell: (each) => each.Account },
  ];
}

/** @type {['AccessedKeys' | 'AccessedItems' | 'ThrottledKeys' | 'ThrottledItems', string][]} */
const RANKINGS = [
  ['AccessedKeys', 'Most accessed partition keys'],
  ['AccessedItems', 'Most accessed items'],
  ['ThrottledKeys', 'Most throttled partition keys'],
  ['ThrottledItems', 'Most throttled items'],
];

/** @param {string | undefined} text */
const keyText = (text) => text !== undefined && html`<code><bdi>${visible(text, 120)}</bdi></code>`;

/** @param {RankedKey[]} rows the highest first @param {boolean} isThrottled */
function ranking(rows, isThrottled) {
  const unit = isThrottled ? 'Throttle events' : 'Read + 3 × write units';
  /** @type {Column<RankedKey>[]} */
  const sortKey = [{ title: 'Sort key', kind: 'text', cell: (key) => keyText(key.SortKey) }];
  /** @type {Column<RankedKey>[]} */
  const columns = [
    { title: 'Partition key', kind: 'text', cell: (key) => keyText(key.PartitionKey) },
    ...(rows.some((key) => key.SortKey !== undefined) ? sortKey : []),
    {
      title: unit,
      kind: 'number',
      cell: (key) => [count(key.Count), bar(key.Count / rows[0].Count, unit, isThrottled ? 'warn' : 'good')],
    },
    { title: 'Table', cell: (key) => html`<span class="value">${ownerName(key.resource)}</span>` },
  ];
  return listing({ columns, rows, whenEmpty: '' });
}

/** @param {Resource[]} resources */
function hotKeys(resources) {
  const cards = RANKINGS.flatMap(([list, title]) => {
    const rows = resources
      .flatMap((resource) => resource[list].map((key) => ({ ...key, resource })))
      .sort((a, b) => b.Count - a.Count);
    return rows.length > 0 ? [card(title, ranking(rows, list.startsWith('Throttled')))] : [];
  });
  return cards.length > 0
    ? html`<div class="columns two">${cards}</div>`
    : card(
        'Hot keys',
        empty('No keys were counted in this time. They appear while a table with Contributor Insights gets requests.'),
      );
}

export default function Capacity() {
  const usage = useAnswer('DescribeCapacity', { Limit: RESOURCES_MAX });
  const setting = useAnswer('ConfigureThrottling', {}, 6 * REFRESH_MILLIS);
  const filter = {
    label: 'Find a table or account',
    text: (/** @type {Resource} */ each) => `${ownerName(each)} ${each.Account}`,
  };
  return html`${heading('Capacity', usage.value ? `Consumed capacity of the last ${duration(usage.value.Seconds)}.` : '…')}
  ${shown(usage, ({ Seconds, Resources: rows, More, Nodes }) => {
    const seconds = Math.max(1, Seconds);
    const sum = (/** @type {(each: Resource) => number} */ units) =>
      rows.reduce((total, each) => total + units(each), 0) / seconds;
    const throttled = sum((each) => each.Reads.ThrottledUnits + each.Writes.ThrottledUnits);
    const scope = More ? `per second, of the ${RESOURCES_MAX} listed` : 'per second';
    return [
      missingNodes(Nodes.map(({ Name, Answered }) => ({ Name, Answer: Answered ? 'ANSWERED' : 'NO_ANSWER' }))),
      html`<div class="figures">
        ${figure('Throttling', setting.value?.Mode ?? '–', html`Set by <code>stator admin throttling</code>`)}
        ${figure('Read capacity units', rate(sum((each) => each.Reads.ConsumedUnits)), scope)}
        ${figure('Write capacity units', rate(sum((each) => each.Writes.ConsumedUnits)), scope)}
        ${figure('Throttled units', rate(throttled), scope, throttled > 0 ? 'warn' : 'plain')}
      </div>`,
      card(
        'Tables and global secondary indexes',
        listing({ columns: usageColumns(seconds), rows, filter, whenEmpty: 'No table has had requests in this time.' }),
      ),
      hotKeys(rows),
    ];
  })}`;
}
