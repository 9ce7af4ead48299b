import { h } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { call, isError } from '../api/client.js';
import { CopyAsCode } from '../items/code-dialog.js';
import { itemGrid, itemViewer } from '../items/item-grid.js';
import { keyNames } from '../items/values.js';
import { addressOf, go, useAddress } from '../ui/address.js';
import { editor } from '../ui/editor.js';
import { ask, guard } from '../ui/edits.js';
import { hint } from '../ui/form.js';
import { count, rate, time, visible } from '../ui/format.js';
import { listing, pager } from '../ui/grid.js';
import { useAction } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { badge, button, card, failure, heading, notice, onSubmit } from '../ui/parts.js';
import { forgetRuns, pastRuns, remember, STATEMENT_CHARACTERS_MAX } from './statements.js';

/** @typedef {{statement: string, tokens: string[], items: Item[], keys: string[], next?: string, units: number}} Result */

const PAGE_ITEMS = 50;
const CALLS_PER_PAGE_MAX = 40;
const DISCARD_STATEMENT = {
  title: 'Discard your PartiQL statement?',
  text: 'It has not run, so it is not in the history.',
  stay: 'Keep it',
  leave: 'Discard',
};

/** The editor's text outlives the page, so that a look at a table does not lose it. */
const draft = { text: '', isEdited: false };
const isUnsaved = () => draft.isEdited && draft.text.trim() !== '';
guard({ isUnsaved, scope: 'tab', question: DISCARD_STATEMENT });

/** Comments must end where the server ends them, or an address could pass a write off as a SELECT. */
const LEADING_COMMENTS = /^(?:\s|--[^\n]*|\/\*.*?\*\/)*/s;

/** @param {string} statement */
const firstWord = (statement) => /^[a-z]\w*/i.exec(statement.replace(LEADING_COMMENTS, ''))?.[0] ?? '';

/** @param {string} statement */
const isSelect = (statement) => /^select$/i.test(firstWord(statement));

/**
 * The API takes an unknown first word for an expression, and its message is about that.
 * @param {string} statement
 * @param {unknown} error
 */
function explained(statement, error) {
  const word = firstWord(statement);
  return word && !/^(select|insert|update|delete|from|exists)$/i.test(word) && isError(error, 'ValidationException')
    ? new Error(`A statement begins with SELECT, INSERT, UPDATE or DELETE, not with "${word}".`)
    : error;
}

/**
 * Only a SELECT has further pages, so no write is repeated.
 * @param {string} statement
 * @param {string[]} tokens with which the pages begin, from the second to the wanted one
 * @param {AbortSignal} [signal]
 * @returns {Promise<Result>}
 */
async function execute(statement, tokens, signal) {
  /** @type {Result} */
  const result = { statement, tokens, items: [], keys: [], next: tokens.at(-1), units: 0 };
  let calls = 0;
  do {
    const request = { Statement: statement, NextToken: result.next, ReturnConsumedCapacity: 'TOTAL' };
    const page = await call('ExecuteStatement', { ...request, Limit: PAGE_ITEMS });
    result.items.push(...(page.Items ?? []));
    result.next = page.NextToken;
    result.units += page.ConsumedCapacity?.CapacityUnits ?? 0;
  } while (result.next && result.items.length < PAGE_ITEMS && ++calls < CALLS_PER_PAGE_MAX && !signal?.aborted);
  return result.items.length > 0 ? { ...result, keys: await keysIn(statement, result.items[0]) } : result;
}

/**
 * Returns the keys of the statement's table that its items have. They only order the columns, so a guess will do.
 * @param {string} statement
 * @param {Item} item
 */
async function keysIn(statement, item) {
  const name = /\bfrom\s+(?:"([\w.-]+)"|(\w+))/i.exec(statement);
  const described = name && (await call('DescribeTable', { TableName: name[1] ?? name[2] }).catch(() => null));
  return keyNames(described?.Table.KeySchema ?? []).filter((key) => Object.hasOwn(item, key));
}

/**
 * Executes a statement, and enters it in the history.
 * @type {typeof execute}
 */
async function executeAndRemember(statement, tokens, signal) {
  let hasFailed = true;
  try {
    const result = await execute(statement, tokens, signal);
    hasFailed = false;
    return result;
  } catch (error) {
    throw explained(statement, error);
  } finally {
    if (tokens.length === 0 && statement.length <= STATEMENT_CHARACTERS_MAX) {
      remember(statement, hasFailed);
      draft.isEdited &&= draft.text !== statement;
    }
  }
}

/** @param {{result: Result, turn: (tokens: string[]) => void}} props */
function Outcome({ result: { statement, tokens, items, keys, next, units }, turn }) {
  const [opened, setOpened] = useState(/** @type {Item | undefined} */ (undefined));
  if (items.length === 0 && /^(insert|update|delete)$/i.test(firstWord(statement))) {
    return notice(`The statement succeeded. Write capacity units: ${rate(units)}`, 'good');
  }
  return html`<section class="card" aria-label="Items">
    <header><h2>Items returned (${count(items.length)})</h2><code class="value muted">${visible(statement)}</code></header>
    ${itemGrid(items, keys, setOpened, next ? 'No item matches so far. Choose Next to continue.' : 'No item matches.')}
    ${pager(
      `Page ${count(tokens.length + 1)} · Capacity units: ${rate(units)}`,
      tokens.length > 0 && (() => turn(tokens.slice(0, -1))),
      next !== undefined && (() => turn([...tokens, next])),
    )}
    ${opened && itemViewer('Item', [['DynamoDB JSON', opened]], () => setOpened(undefined))}
  </section>`;
}

/** Runs a statement that is not in the address. The editor may hold another by its end, so the view names it. */
function useWrite() {
  const action = useAction();
  const [last, setLast] = useState(/** @type {{statement: string, result?: Result} | undefined} */ (undefined));
  const start = (/** @type {string} */ statement) =>
    action.run(async () => {
      setLast({ statement });
      setLast({ statement, result: await executeAndRemember(statement, []) });
    });
  const view = last && [
    html`<p class="muted">${action.busy ? 'Still running' : 'Last run'}: <code>${visible(last.statement)}</code></p>`,
    failure(action.error),
    last.result && h(Outcome, { result: last.result, turn: () => {} }),
  ];
  return { start, view, busy: action.busy, clearIfEnded: () => action.busy || setLast(undefined) };
}

/** @param {{onChoose: (statement: string) => void}} props */
function History({ onChoose }) {
  const [, redraw] = useState({});
  const rows = pastRuns();
  /** @type {import('../ui/grid.js').Column<import('./statements.js').Run>[]} */
  const columns = [
    {
      title: 'Statement',
      kind: 'text',
      cell: (run) => html`<code>${visible(run.statement.replace(/\s+/g, ' '))}</code>`,
    },
    { title: 'Status', cell: (run) => (run.hasFailed ? badge('Failed', 'bad') : badge('Succeeded', 'good')) },
    { title: 'Last run', cell: (run) => time(run.seconds) },
    {
      title: 'Actions',
      kind: 'actions',
      cell: (run) => button('Edit', () => onChoose(run.statement), { kind: 'link' }),
    },
  ];
  return card(
    'History',
    listing({ columns, rows, isStacked: true, whenEmpty: 'The statements that you run appear here.' }),
    rows.length > 0 && button('Clear history', () => (forgetRuns(), redraw({}))),
  );
}

/** @param {import('../pages.js').PageProps} props */
export default function PartiQL({ path: [table] }) {
  const { hash, parameters, memory } = useAddress();
  const [, redraw] = useState({});
  const [result, setResult] = useState(/** @type {Result | undefined} */ (undefined));
  const reading = useAction();
  const writing = useWrite();
  const write = (/** @type {string} */ text, isEdited = false) =>
    redraw({ ...Object.assign(draft, { text, isEdited }) });
  const asked = parameters.get('statement') ?? '';
  const offered = asked || (table ? `SELECT * FROM "${table}"` : '');
  const path = hash.split('?')[0];
  // An address runs only a SELECT, so that neither a link nor a reload writes.
  useLayoutEffect(() => {
    if (offered && !isUnsaved()) {
      write(offered);
    }
    setResult((last) => (last?.statement === asked ? last : undefined));
    reading.replace(async (signal) => {
      if (isSelect(asked)) {
        writing.clearIfEnded();
        const found = await executeAndRemember(asked, memory ?? [], signal);
        setResult((last) => (signal.aborted ? last : found));
      }
    });
  }, [asked, memory]);
  const submit = () =>
    writing.busy ||
    (isSelect(draft.text) && draft.text.length <= STATEMENT_CHARACTERS_MAX
      ? go(addressOf(path, { statement: draft.text }), [])
      : (write(draft.text, true), go(path), writing.start(draft.text)));
  const choose = async (/** @type {string} */ statement) => {
    if (!isUnsaved() || (await ask(DISCARD_STATEMENT))) {
      write(statement);
      scrollTo(0, 0);
    }
  };
  const onChange = (/** @type {string} */ text) => write(text, true);
  return html`
    ${heading('PartiQL editor', 'Runs one SELECT, INSERT, UPDATE or DELETE statement at a time.')}
    <form class="card padded" onSubmit=${onSubmit(submit)}>
      ${editor({ label: 'Statement', language: 'partiql', text: draft.text, onChange })}
      ${hint(html`Ctrl-Enter runs it. Example: <code>SELECT * FROM "music" WHERE artist = 'Acme'</code>`)}
      <div class="row">
        <button class="primary" aria-busy=${reading.busy || writing.busy} aria-disabled=${writing.busy} disabled=${!draft.text.trim()}>Run</button>
        ${table && button('Scan table', () => choose(`SELECT * FROM "${table}"`))}
        <span class="grow"></span>
        ${h(CopyAsCode, { operation: 'ExecuteStatement', request: () => ({ Statement: draft.text }) })}
      </div>
    </form>
    ${writing.view} ${failure(reading.error)}
    ${result && h(Outcome, { result, turn: (tokens) => reading.busy || go(hash, tokens) })}
    ${h(History, { onChoose: choose })}
  `;
}
