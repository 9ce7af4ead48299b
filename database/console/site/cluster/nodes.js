import { h } from 'preact';
import { bytes, words } from '../ui/format.js';
import { listing } from '../ui/grid.js';
import { html } from '../ui/html.js';
import { badge, bar, card, facts, heading, manualLink, notice, shown } from '../ui/parts.js';
import { nodeLink, ownerName, useListing, useNodes } from './calls.js';
import { nodeFacts, NodePage, nodeStatus } from './node.js';

/** @param {ListedNode} node */
function nodeCard(node) {
  const { FreeBytes: free = 0, DiskBytes: size, LoadPercent: load } = node;
  /** @type {(part: number, text: string) => View} */
  const gauge = (part, text) => html`${text}${bar(part, text, part > 0.9 ? 'bad' : part > 0.75 ? 'warn' : 'good')}`;
  return card(
    nodeLink(node.Name),
    facts([
      ...nodeFacts(node),
      ['Disk', size ? gauge(1 - free / size, `${bytes(free)} free of ${bytes(size)}`) : '–'],
      ['Load', load === undefined ? '–' : gauge(load / 100, `${load} %`)],
    ]),
    nodeStatus(node),
  );
}

/** @type {import('../ui/grid.js').Column<Group>[]} */
const GROUP_COLUMNS = [
  { title: 'Partition', cell: (group) => group.Group },
  { title: 'Table', cell: ownerName },
  { title: 'Leader', cell: (group) => group.Leader || badge('None', 'bad') },
  {
    title: 'Replicas',
    cell: (group) =>
      group.Members.map(({ Node, State = 'UNKNOWN' }) => [
        badge(
          State === 'OK' ? Node : `${Node}: ${State === 'AWAY' ? 'down' : words(State).toLowerCase()}`,
          State === 'OK' ? 'good' : 'warn',
        ),
        ' ',
      ]),
  },
];

/** @param {Group} group */
const flaws = (group) => group.Members.filter(({ State }) => State !== 'OK').length;

function UnhealthyPartitions() {
  const groups = useListing('ListGroups', {
    rowsOf: (page) => page.Groups,
    keeps: (group) => !group.Leader || flaws(group) > 0,
    order: (a, b) => Number(!b.Leader) - Number(!a.Leader) || flaws(b) - flaws(a),
  });
  return card(
    'Partitions that need attention',
    shown(groups, ({ rows, next }) => [
      groups.extent,
      listing({
        columns: GROUP_COLUMNS,
        rows,
        whenEmpty: next ? 'None so far…' : 'Every partition has a leader, and all its replicas are up to date.',
      }),
    ]),
  );
}

/** @param {OperatorCallAnswers['ListNodes']} answer */
function levelNotice({ Nodes: all, FeatureLevel: level = Infinity, RolloutAccounts: rollouts = [] }) {
  const isBehind = all.some((node) => (node.Build?.HighestLevel ?? 0) > level);
  const hold = rollouts.length > 0 ? 'A rollout holds the cluster at' : 'The cluster is still at';
  return (
    (isBehind || rollouts.length > 0) &&
    notice(html`${hold} feature level ${level}. ${manualLink('operate/upgrade', 'Finish the upgrade')}.`, 'warn')
  );
}

function NodeList() {
  const nodes = useNodes();
  return html`${heading('Nodes', 'Each partition has a replica in each of three zones. Choose a node for its metrics.')}
  ${shown(nodes, ({ Nodes: all, HeardBy, ...level }) => [
    levelNotice({ Nodes: all, ...level }),
    HeardBy && notice(`The control plane is unreachable. This is the view of node ${HeardBy}.`, 'bad'),
    html`<div class="zones">
      ${[...new Set(all.map((node) => node.Zone))].sort().map((zone) => html`<div><h2>Zone ${zone}</h2>${all.filter((node) => node.Zone === zone).map(nodeCard)}</div>`)}
    </div>`,
    !HeardBy && h(UnhealthyPartitions, { key: all.filter((node) => node.Answers).length }),
  ])}`;
}

/** @param {import('../pages.js').PageProps} props */
export default function Nodes({ path: [name] }) {
  return name === undefined ? h(NodeList, {}) : h(NodePage, { name });
}
