import { h } from 'preact';
import { useState } from 'preact/hooks';
import { bytes, count, counted, words } from '../ui/format.js';
import { listing } from '../ui/grid.js';
import { html } from '../ui/html.js';
import { badge, card, choice, empty, heading, shown } from '../ui/parts.js';
import { nodeLink, ownerName, REFRESH_MILLIS, useAnswer, useListing } from './calls.js';
import { HeatPlot } from './heat-map.js';

/** @import {Access} from './heat-map.js' */

/** @type {[number, string][]} */
const SPANS = [
  [900, '15 min'],
  [10_800, '3 h'],
  [86_400, '24 h'],
];
/** @type {[Access, string][]} */
const ACCESSES = [
  ['Both', 'All'],
  ['Reads', 'Reads'],
  ['Writes', 'Writes'],
];

/** @type {Record<string, string>} */
const HEATS = { SPLIT_FOR_HEAT: 'Hot', SEQUENTIAL: 'Hot, sequential keys', SPLIT_FOR_SIZE: 'Large' };

/** @type {import('../ui/grid.js').Column<Partition>[]} */
const COLUMNS = [
  {
    title: 'Table',
    cell: (each) => html`<a class="value" href="#/partitions/${each.Table}/${each.Account}">${ownerName(each)}</a>`,
  },
  { title: 'Partition', kind: 'number', cell: (each) => each.Group },
  { title: 'Reads/s', kind: 'number', cell: (each) => count(each.ReadsPerSecond), rank: (each) => each.ReadsPerSecond },
  {
    title: 'Writes/s',
    kind: 'number',
    cell: (each) => count(each.WritesPerSecond),
    rank: (each) => each.WritesPerSecond,
  },
  {
    title: 'Status',
    cell: ({ Heat, Split }) => [
      Heat === 'CALM' ? 'Normal' : badge(HEATS[Heat] ?? words(Heat), 'warn'),
      Split && ` Split ${Split}`,
    ],
  },
  { title: 'Leader', cell: (each) => (each.Leader ? nodeLink(each.Leader) : badge('None', 'bad')) },
  { title: 'Items', kind: 'number', cell: (each) => count(each.Items), rank: (each) => each.Items },
  { title: 'Size', kind: 'number', cell: (each) => bytes(each.SizeBytes), rank: (each) => each.SizeBytes },
  { title: 'Account', cell: (each) => each.Account },
];

const FILTER = {
  label: 'Find a table, account or leader',
  text: (/** @type {Partition} */ each) => `${ownerName(each)} ${each.Account} ${each.Leader}`,
};

/** @param {Partition} partition */
const requests = (partition) => partition.ReadsPerSecond + partition.WritesPerSecond;

/** @param {Partition} partition */
const isProbed = (partition) => Number(partition.Table === '(canaries)');

/**
 * The probes' requests would put their table before all that are idle.
 * @param {Partition} a @param {Partition} b
 */
const busiestFirst = (a, b) => isProbed(a) - isProbed(b) || requests(b) - requests(a) || b.SizeBytes - a.SizeBytes;

/** @param {Partition[]} rows */
const list = (rows, whenEmpty = 'There are no partitions.') =>
  listing({ columns: COLUMNS, rows, filter: FILTER, whenEmpty });

/** @param {Heat} map @param {Access} access */
function heatMap(map, access) {
  const rates = (/** @type {HeatRow} */ row) => (access === 'Both' ? [...row.Reads, ...row.Writes] : row[access]);
  const Rows = map.Rows.filter((row) => rates(row).some((rate) => rate > 0));
  return Rows.length === 0
    ? empty(
        `No partition has reached one ${{ Both: 'request', Reads: 'read', Writes: 'write' }[access]} per second in this time span. A restart can clear the map.`,
      )
    : h(HeatPlot, { map: { ...map, Rows }, access });
}

/** @param {{Table?: string, Account?: string}} props */
function Listed({ Table, Account }) {
  const partitions = useListing('ListPartitions', {
    rowsOf: (page) => page.Partitions,
    keeps: (each) => (!Table || each.Table === Table) && (!Account || each.Account === Account),
    order: busiestFirst,
    only: { Table, Account },
  });
  return card(
    'Busiest first',
    shown(partitions, ({ rows, next }) => [partitions.extent, list(rows, next && 'None so far…')]),
  );
}

/** @param {import('../pages.js').PageProps} props */
export default function Partitions({ path: [Table, Account] }) {
  const [Seconds, setSeconds] = useState(SPANS[0][0]);
  const [access, setAccess] = useState(ACCESSES[0][0]);
  const heat = useAnswer('DescribeHeat', { Account, Table, Seconds }, 2 * REFRESH_MILLIS);
  const { Rows = [], Partitions: total = 0 } = heat.value ?? {};
  // The heat map has all partitions of most tables, which spares the listing of the whole cluster.
  const needsListing = !Table || Rows.length < total;
  return html`
    ${heading(Table ? html`<a href="#/partitions">Partitions</a> <span class="muted">/</span> ${Table}` : 'Partitions', heat.value ? counted(total, 'partition') : '…')}
    ${card(
      'Heat map of the busiest partitions',
      shown(heat, (map) => heatMap(map, access)),
      [choice('Requests', access, setAccess, ACCESSES), choice('Time span', Seconds, setSeconds, SPANS)],
    )}
    ${needsListing ? h(Listed, { Table, Account }) : total > 0 && card('Busiest first', list(Rows.map((row) => row.Partition).sort(busiestFirst)))}
  `;
}
