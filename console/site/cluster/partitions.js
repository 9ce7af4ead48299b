import { h } from 'preact';
import { useState } from 'preact/hooks';
import { callAsOperator } from '../api/client.js';
import { bytes, count, counted, words } from '../ui/format.js';
import { listing } from '../ui/grid.js';
import { useLoad } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { badge, card, choice, empty, heading, shown } from '../ui/parts.js';
import { ownerName, REFRESH_MILLIS, usePages } from './calls.js';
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

/** @type {import('../ui/grid.js').Column<Partition>[]} */
const COLUMNS = [
  {
    title: 'Table',
    cell: (each) => html`<a class="value" href="#/partitions/${each.Table}/${each.Account}">${ownerName(each)}</a>`,
  },
  { title: 'Account', cell: (each) => each.Account },
  { title: 'Group', kind: 'number', cell: (each) => each.Group },
  { title: 'Leader', cell: (each) => each.Leader || badge('None', 'bad') },
  { title: 'Items', kind: 'number', cell: (each) => count(each.Items), rank: (each) => each.Items },
  { title: 'Size', kind: 'number', cell: (each) => bytes(each.SizeBytes), rank: (each) => each.SizeBytes },
  { title: 'Reads/s', kind: 'number', cell: (each) => count(each.ReadsPerSecond), rank: (each) => each.ReadsPerSecond },
  {
    title: 'Writes/s',
    kind: 'number',
    cell: (each) => count(each.WritesPerSecond),
    rank: (each) => each.WritesPerSecond,
  },
  {
    title: 'Heat',
    cell: ({ Heat, Split }) => [Heat === 'CALM' ? 'Calm' : badge(words(Heat), 'warn'), Split && ` Split ${Split}`],
  },
];

/** @param {import('../pages.js').PageProps} props */
export default function Partitions({ path: [Table, Account] }) {
  const [Seconds, setSeconds] = useState(SPANS[0][0]);
  const [access, setAccess] = useState(ACCESSES[0][0]);
  const heat = useLoad(
    () => callAsOperator('DescribeHeat', { Account, Table, Seconds }),
    [Account, Table, Seconds],
    2 * REFRESH_MILLIS,
  );
  const pages = usePages('ListPartitions');
  const isAsked = (/** @type {Partition} */ each) =>
    (!Table || each.Table === Table) && (!Account || each.Account === Account);
  const filter = {
    label: 'Find a table, account or leader',
    text: (/** @type {Partition} */ each) => `${ownerName(each)} ${each.Account} ${each.Leader}`,
  };
  const { Rows = [], Partitions: total = 0 } = heat.value ?? {};
  return html`
    ${heading(Table ? html`<a href="#/partitions">Partitions</a> <span class="muted">/</span> ${Table}` : 'Partitions', heat.value ? counted(total, 'partition') : '…')}
    ${card(
      Rows.length < total ? `Heat of the ${Rows.length} busiest` : 'Heat',
      shown(heat, (map) => (map.Rows.length === 0 ? empty('There are no partitions.') : h(HeatPlot, { map, access }))),
      [choice('Requests', access, setAccess, ACCESSES), choice('Time span', Seconds, setSeconds, SPANS)],
    )}
    ${card(
      pages.value?.at(-1)?.LastGroup ? 'Now, as far as listed' : 'Now',
      shown(pages, (all) =>
        listing({
          columns: COLUMNS,
          rows: all.flatMap((page) => page.Partitions).filter(isAsked),
          filter,
          whenEmpty: 'There are no partitions.',
        }),
      ),
    )}
  `;
}
