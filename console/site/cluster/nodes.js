import { h } from 'preact';
import { bytes, count, counted, words } from '../ui/format.js';
import { listing } from '../ui/grid.js';
import { html } from '../ui/html.js';
import { badge, bar, card, facts, heading, notice, shown, status } from '../ui/parts.js';
import { ownerName, useNodes, usePages } from './calls.js';

/** @param {ListedNode} node */
export const lackingReplicas = (node) =>
  Math.max(0, node.Replicas - (node.Answers ? (node.WholeReplicas ?? node.Replicas) : 0));

/** @param {ListedNode} node */
function nodeCard(node) {
  const { FreeBytes: free = 0, DiskBytes: size, LoadPercent: load } = node;
  /** @type {(part: number, text: string) => View} */
  const gauge = (part, text) => html`${text}${bar(part, text, part > 0.9 ? 'bad' : part > 0.75 ? 'warn' : 'good')}`;
  const lacking = lackingReplicas(node);
  const replicas = html`${count(node.Replicas)} ${lacking > 0 && badge(`${count(lacking)} not whole`, 'warn')}`;
  return card(
    node.Name,
    facts([
      ['Roles', node.Roles.join(', ') + (node.Rack ? ` in rack ${node.Rack}` : '')],
      ['Replicas', node.Answers || lacking > 0 ? replicas : '–'],
      ['Leads', node.Answers ? counted(node.Leads, 'partition') : '–'],
      ['Disk', size ? gauge(1 - free / size, `${bytes(free)} free of ${bytes(size)}`) : '–'],
      ['Load', load === undefined ? '–' : gauge(load / 100, `${load} %`)],
    ]),
    node.Answers ? status(node.State) : badge('No answer', 'bad'),
  );
}

/** @type {import('../ui/grid.js').Column<Group>[]} */
const GROUP_COLUMNS = [
  { title: 'Group', cell: (group) => group.Group },
  { title: 'Table', cell: ownerName },
  { title: 'Leader', cell: (group) => group.Leader || badge('None', 'bad') },
  {
    title: 'Members',
    cell: (group) =>
      group.Members.map(({ Node, State = 'UNKNOWN' }) => [
        badge(State === 'OK' ? Node : `${Node}: ${words(State)}`, State === 'OK' ? 'good' : 'warn'),
        ' ',
      ]),
  },
];

function UnsoundGroups() {
  const pages = usePages('ListGroups');
  const isUnsound = (/** @type {Group} */ group) => !group.Leader || group.Members.some(({ State }) => State !== 'OK');
  return card(
    'Partitions that need attention',
    shown(pages, (all) =>
      listing({
        columns: GROUP_COLUMNS,
        rows: all.flatMap((page) => page.Groups).filter(isUnsound),
        whenEmpty: all.at(-1)?.LastGroup
          ? 'None so far…'
          : 'Every partition has a leader, and all its members keep up.',
      }),
    ),
  );
}

export default function Nodes() {
  const nodes = useNodes();
  return html`${heading('Nodes', 'Each partition has a replica in each of three zones.')}
  ${shown(nodes, ({ Nodes: all, HeardBy }) => [
    HeardBy && notice(`The control plane does not answer. This is what node ${HeardBy} hears.`, 'bad'),
    html`<div class="zones">
      ${[...new Set(all.map((node) => node.Zone))].sort().map((zone) => html`<div><h2>Zone ${zone}</h2>${all.filter((node) => node.Zone === zone).map(nodeCard)}</div>`)}
    </div>`,
    !HeardBy && h(UnsoundGroups, { key: all.filter((node) => node.Answers).length }),
  ])}`;
}
