// The list of tables.
import { h } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { call, isDenial, isEmbedded, isError } from '../api/client.js';
import { indexesOf } from '../items/search.js';
import { go } from '../ui/address.js';
import { bytes, count, counted } from '../ui/format.js';
import { listing } from '../ui/grid.js';
import { pause, useAction, useLoad } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { button, failure, field, heading, input, onSubmit, shown, status } from '../ui/parts.js';
import { CAPACITY, capacityOf } from './capacity.js';
import { CreateTable } from './create-table.js';
import { keySummary } from './keys.js';
import { useRemoval } from './removal.js';
import { TablePage } from './table.js';

const DELETED = 'Deleted';
const DENIED = 'Access denied';
const REFRESH_MILLIS = 3_000;

/** @param {AbortSignal} signal @param {(names: string[]) => void} partial */
async function listTables(signal, partial) {
  /** @type {string[]} */
  let names = [];
  /** @type {string | undefined} */
  let after;
  do {
    const page = await call('ListTables', { ExclusiveStartTableName: after });
    names = [...names, ...page.TableNames];
    after = page.LastEvaluatedTableName;
    partial(names);
  } while (after && !signal.aborted);
  return names;
}

/** Describes a table when a row first shows it, and again while it is neither active, deleted nor denied. */
function useDescriptions() {
  const [known] = useState(() => /** @type {Map<string, Table | string>} */ (new Map()));
  const [asked] = useState(() => /** @type {Set<string>} */ (new Set()));
  const [, setAnswers] = useState(0);
  const redraw = () => setAnswers((answers) => answers + 1);
  const describe = async (/** @type {string} */ name) => {
    /** @type {Table | string} */
    const answer = await call('DescribeTable', { TableName: name }).then(
      ({ Table }) => Table,
      (error) => (isError(error, 'ResourceNotFoundException') ? DELETED : isDenial(error) ? DENIED : error.message),
    );
    known.set(name, answer);
    redraw();
    if (typeof answer === 'string' ? ![DELETED, DENIED].includes(answer) : answer.TableStatus !== 'ACTIVE') {
      await pause(REFRESH_MILLIS);
      asked.delete(name);
      redraw();
    }
  };
  return {
    /** @param {string} name */
    of(name) {
      if (!asked.has(name)) {
        asked.add(name);
        describe(name);
      }
      return known.get(name) ?? '…';
    },
    refresh: () => (asked.clear(), redraw()),
  };
}

/** A key may use tables that it may not list. */
function OpenByName() {
  const [name, setName] = useState('');
  return html`<form class="padded row" onSubmit=${onSubmit(() => go(`#/tables/${name}`))}>
    ${field('Table name', input(name, setName, { required: true, pattern: '[\\w.\\-]{3,255}' }))}
    <button>Open</button>
  </form>`;
}

function TableList() {
  const names = useLoad(listTables, [], 10 * REFRESH_MILLIS);
  const descriptions = useDescriptions();
  const removal = useRemoval(names.reload);
  const listings = useRef(0);
  // An application deletes and creates tables under the same names.
  useEffect(
    () => void (names.value && !names.isPartial && listings.current++ > 0 && descriptions.refresh()),
    [names.value],
  );
  const [creates, setCreates] = useState(false);
  /** @type {(show: (table: Table) => View, tellsWhyNot?: boolean) => (name: string) => View} */
  const described = (show, tellsWhyNot) => (name) => {
    const table = descriptions.of(name);
    return typeof table === 'object' ? show(table) : tellsWhyNot && html`<span class="muted">${table}</span>`;
  };
  /** @type {import('../ui/grid.js').Column<string>[]} */
  const columns = [
    { title: 'Name', cell: (name) => html`<a class="value" href="#/tables/${name}">${name}</a>` },
    { title: 'Status', cell: described((table) => status(table.TableStatus), true) },
    { title: 'Partition key', cell: described((table) => keySummary(table, table.KeySchema, 'HASH')) },
    { title: 'Sort key', cell: described((table) => keySummary(table, table.KeySchema, 'RANGE')) },
    {
      title: 'Indexes',
      kind: 'number',
      cell: described((table) => indexesOf(table).length + (table.VectorIndexes?.length ?? 0)),
    },
    { title: 'Capacity', cell: described((table) => CAPACITY.summary(capacityOf({ table }))) },
    { title: 'Items', kind: 'number', cell: described((table) => count(table.ItemCount)) },
    { title: 'Size', kind: 'number', cell: described((table) => bytes(table.TableSizeBytes)) },
    {
      title: 'Actions',
      kind: 'actions',
      cell: described((table) => [
        button('Empty', () => removal.askToEmpty(table), { kind: 'link', disabled: removal.busy }),
        ' ',
        button('Delete', () => removal.askToDelete(table), { kind: 'link', disabled: removal.busy }),
      ]),
    },
  ];
  const total = names.value
    ? `${counted(names.value.length, 'table')}${names.isPartial ? ' so far' : ''}`
    : names.error
      ? ''
      : '…';
  const filter = { label: 'Find a table', text: (/** @type {string} */ name) => name };
  const fresh = useAction();
  const forAll = (/** @type {(names: string[]) => void} */ ask) => () =>
    fresh.replace(async (signal) => {
      const all = await listTables(signal, () => {});
      return signal.aborted || ask(all);
    });
  const disabled = removal.busy || fresh.busy;
  return html`
    ${heading('Tables', total, [
      isEmbedded() && [
        button('Empty all', forAll(removal.askToEmptyAll), { disabled }),
        button('Delete all', forAll(removal.askToDeleteAll), { disabled }),
        button('Reset', removal.askToReset, { disabled: removal.busy }),
      ],
      button('Create table', () => setCreates(true), { kind: 'primary' }),
    ])}
    ${failure(fresh.error)} ${removal.view}
    <section class="card">
      ${shown(names, (rows) => listing({ columns, rows, filter, isStacked: true, whenEmpty: 'This account has no tables yet.' }))}
      ${isDenial(names.error) && h(OpenByName, {})}
    </section>
    ${creates && h(CreateTable, { onClose: () => (setCreates(false), names.reload()) })}
  `;
}

/** @param {import('../pages.js').PageProps} props */
export default function Tables({ path: [name, tab] }) {
  return name ? h(TablePage, { name, tab }) : h(TableList, {});
}
