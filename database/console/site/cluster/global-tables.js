// How this region's global tables replicate to and from the other regions.
import { h } from 'preact';
import { useState } from 'preact/hooks';
import { callAsOperator, region } from '../api/client.js';
import { dialog } from '../ui/dialog.js';
import { count, counted, duration, millis, time, visible, words } from '../ui/format.js';
import { grid, listing } from '../ui/grid.js';
import { useAction, useLoad } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { badge, button, card, failure, heading, notice, shown } from '../ui/parts.js';

/** @import {Column} from '../ui/grid.js' */
/** @typedef {{table: ReplicatedTable, peer: PeerRegion}} Row */
/** @typedef {{before: ReplicatedTable, request: number}} Requested */

const REFRESH_MILLIS = 2_000;
/** @type {PeerRegion['State'][]} */
const PASSING_STATES = ['STARTING', 'SEEDING', 'CATCHING_UP', 'PAUSED'];

/** @param {AbortSignal} signal */
async function listTables(signal) {
  /** @type {Replication[]} */
  const pages = [];
  do {
    pages.push(await callAsOperator('ListReplication', { StartAfter: pages.at(-1)?.LastTable }, signal));
  } while (pages.at(-1)?.LastTable && !signal.aborted);
  return {
    tables: pages.flatMap((page) => page.Tables),
    ended: pages.flatMap((page) => page.Ended ?? []),
    lost: pages.flatMap((page) => page.Lost ?? []),
  };
}

/** @param {ReplicatedTable} table */
const nameOf = (table) => `${table.Account}/${table.Table}`;

/** @param {View} text */
const detail = (text) => html`<div class="muted">${text}</div>`;

/** @type {Column<Row>} */
const PAIR_COLUMN = {
  title: 'Table and region',
  cell: ({ table, peer }) => [`${table.Table} → ${peer.Region}`, detail(table.Account)],
};

/** @param {Row} row */
function state({ table, peer: { State, Cause } }) {
  const tone = State === 'ACTIVE' ? 'good' : PASSING_STATES.includes(State) ? 'warn' : 'bad';
  return [
    badge(words(State), tone),
    table.RoundOverdue && [' ', badge('Verification overdue', 'warn')],
    Cause && detail(visible(Cause, 1000)),
  ];
}

/** @type {Column<Row>[]} */
const COLUMNS = [
  PAIR_COLUMN,
  { title: 'State', kind: 'text', cell: state },
  {
    title: 'Latency',
    kind: 'number',
    cell: ({ peer: { LatencyMillis, PendingRecords } }) => [
      LatencyMillis < 1000 ? millis(LatencyMillis) : duration(LatencyMillis / 1000),
      detail(counted(PendingRecords, 'pending record')),
    ],
    rank: ({ peer }) => peer.LatencyMillis,
  },
  { title: 'Arrived up to', cell: ({ peer }) => time(peer.ArrivedUpTo) },
  {
    title: 'Received up to',
    cell: ({ peer: { ReceivedUpTo, StalenessMillis, Stale, CaughtUp } }) => [
      time(ReceivedUpTo),
      detail([
        CaughtUp ? badge('Caught up', 'good') : badge('Not caught up', Stale ? 'bad' : 'warn'),
        StalenessMillis !== undefined && ` ${duration(StalenessMillis / 1000)} ago`,
      ]),
    ],
    rank: ({ peer }) => peer.StalenessMillis ?? 0,
  },
  {
    title: 'Last verified',
    cell: ({ peer }) => [
      time(peer.Verified),
      detail(`${counted(peer.FindingCount, 'finding')} so far`),
      peer.PeerFindingCount > 0 && detail(`${count(peer.PeerFindingCount)} more in ${peer.Region}`),
    ],
  },
];

/** @param {Copy | undefined} copy */
const evidence = (copy) =>
  copy
    ? [
        `${copy.Deleted ? 'Deleted' : 'Written'} in ${copy.Region}`,
        detail(`Version ${copy.Micros}`),
        !copy.Deleted && detail(`Checksum ${copy.Checksum}`),
      ]
    : 'Nothing';

/** @type {Column<Row & {finding: Finding}>[]} */
const FINDING_COLUMNS = [
  PAIR_COLUMN,
  {
    title: 'Key',
    kind: 'text',
    cell: ({ finding }) => [html`<code>${visible(finding.Key, 2000)}</code>`, detail(`Found ${time(finding.Found)}`)],
  },
  { title: 'This region had', cell: ({ finding }) => evidence(finding.Local) },
  { title: 'That region had', cell: ({ finding }) => evidence(finding.Peer) },
];

/** Counts the findings of all regions since a request. @param {ReplicatedTable} table @param {ReplicatedTable} before */
const findingsSince = (table, before) =>
  table.Peers.reduce((sum, peer) => {
    const earlier = before.Peers.find((each) => each.Region === peer.Region);
    const here = peer.FindingCount - (earlier?.FindingCount ?? 0);
    const there = peer.PeerFindingCount - (earlier?.PeerFindingCount ?? 0);
    return sum + Math.max(0, here) + Math.max(0, there);
  }, 0);

/** @param {Requested} requested @param {ReplicatedTable[]} tables */
function verdict({ before, request }, tables) {
  const table = tables.find((each) => nameOf(each) === nameOf(before));
  if (!table || table.VerifiedRequest < request) {
    return table && notice(`The verification of ${table.Table} has not ended yet. It needs all regions.`);
  }
  const findings = findingsSince(table, before);
  const text = `The verification of ${table.Table} has ended with ${counted(findings, 'finding')}.`;
  return notice(text, findings > 0 ? 'warn' : 'good');
}

/** @param {{tables: ReplicatedTable[], rows: Row[]}} props */
function Tables({ tables, rows }) {
  const action = useAction();
  const [requests, setRequests] = useState(/** @type {Record<string, Requested>} */ ({}));
  const verify = (/** @type {ReplicatedTable} */ table) =>
    action.run(async () => {
      const { Request } = await callAsOperator('VerifyReplication', { Account: table.Account, Table: table.Table });
      setRequests({ ...requests, [nameOf(table)]: { before: table, request: Request } });
    });
  /** @type {Column<Row>} */
  const actions = {
    title: 'Actions',
    kind: 'actions',
    cell: ({ table }) => button('Verify', () => verify(table), { kind: 'link', disabled: action.busy }),
  };
  return [
    failure(action.error),
    Object.values(requests).map((requested) => verdict(requested, tables)),
    card(
      'Replication',
      listing({
        columns: [...COLUMNS, actions],
        rows,
        filter: { label: 'Find a table', text: ({ table }) => nameOf(table) },
        isStacked: true,
        whenEmpty: "There are no global tables. A table's tab Replicas adds a region.",
      }),
    ),
  ];
}

/** @param {{rows: Row[], onChange: () => void}} props */
function Links({ rows, onChange }) {
  const action = useAction();
  const [asked, setAsked] = useState(/** @type {View} */ (undefined));
  const states = (/** @type {string} */ name) =>
    rows.filter(({ peer }) => peer.Region === name).map(({ peer }) => peer.State);
  const isPaused = (/** @type {string} */ name) => states(name).includes('PAUSED');
  // A table that nobody replicates does not tell whether its link is paused.
  const isUnknown = (/** @type {string} */ name) => states(name).every((each) => each === 'NOT_RUNNING');
  /** @param {string} Region @param {boolean} Paused */
  const set = (Region, Paused) => callAsOperator('PauseReplication', { Region, Paused }).then(onChange);
  const pause = (/** @type {string} */ name) => {
    const content = html`<p>No write of any table passes between ${region()} and <strong>${name}</strong> until you resume the link here. Both regions keep serving.</p>`;
    const onClose = () => setAsked(undefined);
    setAsked(dialog({ title: 'Pause link', content, verb: 'Pause link', act: () => set(name, true), onClose }));
  };
  /** @type {Column<string>[]} */
  const columns = [
    { title: 'Region', cell: (name) => name },
    { title: 'Tables', kind: 'number', cell: (name) => count(states(name).length) },
    { title: 'Paused here', cell: (name) => (isPaused(name) ? badge('Yes', 'warn') : isUnknown(name) ? '–' : 'No') },
    {
      title: 'Actions',
      kind: 'actions',
      cell: (name) => [
        !isPaused(name) && button('Pause…', () => pause(name), { kind: 'link' }),
        (isPaused(name) || isUnknown(name)) &&
          button('Resume', () => action.run(() => set(name, false)), { kind: 'link', disabled: action.busy }),
      ],
    },
  ];
  const names = [...new Set(rows.map(({ peer }) => peer.Region))].sort();
  return [card('Links', [failure(action.error), grid(columns, names, 'None.', { isStacked: true })]), asked];
}

/** @param {EndedTable} table */
const endOf = ({ Account, Table, Incomplete }) =>
  notice(
    `The replication of ${Account}/${Table} has ended. ` +
      (Incomplete ? 'It may lack items, and stays closed.' : 'Its writes reach no other region.'),
    'bad',
  );

export default function GlobalTables() {
  const loaded = useLoad(listTables, [], REFRESH_MILLIS);
  return html`${heading('Global tables', `How writes travel between ${region()} and the other regions.`)}
  ${shown(loaded, ({ tables, ended, lost }) => {
    const rows = tables.flatMap((table) => table.Peers.map((peer) => ({ table, peer })));
    const findings = rows
      .flatMap((row) => row.peer.Findings.map((finding) => ({ ...row, finding })))
      .sort((a, b) => Date.parse(b.finding.Found) - Date.parse(a.finding.Found));
    return [
      ended.map(endOf),
      lost.map(({ Account, Table, Region }) =>
        notice(`${Region} lists a replica of ${Account}/${Table} here, which this region has lost.`, 'bad'),
      ),
      h(Tables, { tables, rows }),
      rows.length > 0 && [
        h(Links, { rows, onChange: loaded.reload }),
        card(
          'Latest findings',
          listing({ columns: FINDING_COLUMNS, rows: findings, isStacked: true, whenEmpty: 'This region has none.' }),
        ),
      ],
    ];
  })}`;
}
