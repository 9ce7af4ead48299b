import { count, duration, rate, visible } from '../ui/format.js';
import { listing } from '../ui/grid.js';
import { html } from '../ui/html.js';
import { badge, bar, card, figure, heading, shown } from '../ui/parts.js';
import { unanswered } from './alarms.js';
import { ownerName, REFRESH_MILLIS, useAnswer } from './calls.js';

/** @import {Column} from '../ui/grid.js' */
/** @typedef {HotKey & {resource: Resource}} RankedKey */

const RESOURCES_MAX = 200;
/** @type {Record<string, string>} */
const LIMITS = {
  ProvisionedThroughput: 'provisioned capacity',
  KeyRangeThroughput: 'cap of a partition',
  MaxOnDemandThroughput: 'on-demand maximum',
  AccountLimit: 'quota of the account',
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
        ([limit, calls]) =>
          html`<div>${badge(`${count(calls)} ${access}`, 'warn')} by the ${LIMITS[limit] ?? limit}</div>`,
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
    { title: 'Account', cell: (each) => each.Account },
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
    { title: 'Throttled', cell: (each) => [throttles(each.Reads, 'reads'), throttles(each.Writes, 'writes')] },
  ];
}

/** @param {Resource[]} resources @param {'AccessedKeys' | 'ThrottledKeys'} list @param {string} unit */
function hotKeys(resources, list, unit) {
  const rows = resources
    .flatMap((resource) => (resource[list] ?? []).map((key) => ({ ...key, resource })))
    .sort((a, b) => b.Count - a.Count);
  /** @type {Column<RankedKey>[]} */
  const columns = [
    { title: 'Table', cell: (key) => html`<span class="value">${ownerName(key.resource)}</span>` },
    {
      title: 'Partition key',
      kind: 'text',
      cell: (key) => html`<code><bdi>${visible(key.PartitionKey, 120)}</bdi></code>`,
    },
    {
      title: unit,
      kind: 'number',
      cell: (key) => [
        count(key.Count),
        bar(key.Count / rows[0].Count, unit, list === 'AccessedKeys' ? 'good' : 'warn'),
      ],
    },
  ];
  const isOn = resources.some((resource) => resource.Insights);
  return listing({
    columns,
    rows,
    whenEmpty: isOn ? 'None.' : "Keys are counted only where a table's Details turn that on.",
  });
}

export default function Capacity() {
  const usage = useAnswer('DescribeCapacity', { Limit: RESOURCES_MAX });
  const setting = useAnswer('ConfigureThrottling', {}, 6 * REFRESH_MILLIS);
  const filter = {
    label: 'Find a table or account',
    text: (/** @type {Resource} */ each) => `${ownerName(each)} ${each.Account}`,
  };
  return html`${heading('Capacity', usage.value ? `Of the last ${duration(usage.value.Seconds)}.` : '…')}
  ${shown(usage, ({ Seconds, Resources: rows, More, Nodes }) => {
    const seconds = Math.max(1, Seconds);
    const sum = (/** @type {(each: Resource) => number} */ units) =>
      rows.reduce((total, each) => total + units(each), 0) / seconds;
    const throttled = sum((each) => each.Reads.ThrottledUnits + each.Writes.ThrottledUnits);
    const scope = More ? `a second, of the ${RESOURCES_MAX} listed` : 'a second';
    return [
      unanswered(Nodes.filter((node) => !node.Answered).map((node) => node.Name)),
      html`<div class="figures">
        ${figure('Throttling', setting.value?.Mode ?? '–', html`Set by <code>stator admin throttling</code>`)}
        ${figure('Read units', rate(sum((each) => each.Reads.ConsumedUnits)), scope)}
        ${figure('Write units', rate(sum((each) => each.Writes.ConsumedUnits)), scope)}
        ${figure('Throttled units', rate(throttled), scope, throttled > 0 ? 'warn' : 'plain')}
      </div>`,
      card(
        'Tables and global indexes',
        listing({ columns: usageColumns(seconds), rows, filter, whenEmpty: 'No table has had requests in this time.' }),
      ),
      html`<div class="columns">
        ${card('Hot keys', hotKeys(rows, 'AccessedKeys', 'Read units + 3 × write units'))}
        ${card('Throttled keys', hotKeys(rows, 'ThrottledKeys', 'Calls'))}
      </div>`,
    ];
  })}`;
}
