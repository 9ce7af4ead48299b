import { h } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { call, isError } from '../api/client.js';
import { CopyAsCode } from '../items/code-dialog.js';
import { itemGrid, itemViewer } from '../items/item-grid.js';
import { keyNames } from '../items/values.js';
import { addressOf, go, useAddress } from '../ui/address.js';
import { editor } from '../ui/editor.js';
import { ask, guard, useGuard } from '../ui/edits.js';
import { hint } from '../ui/form.js';
import { count, rate, time, visible } from '../ui/format.js';
import { listing, pager } from '../ui/grid.js';
import { useAction } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { badge, button, card, failure, field, heading, input, notice, onSubmit } from '../ui/parts.js';
import { beginsRight, firstWord, isOneSelect, requestsOf, statementsIn } from './script.js';
import { forgetRuns, pastRuns, remember, STATEMENT_CHARACTERS_MAX } from './statements.js';

/** @import {Request} from './script.js' */
/** @typedef {{statement: string, tokens: string[], items: Item[], keys: string[], next?: string, units: number}} Result */

const PAGE_ITEMS = 50;
const CALLS_PER_PAGE_MAX = 40;
/** Of several statements, the last ones show their results. */
const RESULTS_MAX = 10;
const DISCARD_STATEMENT = {
  title: 'Discard your PartiQL statement?',
  text: 'It is not in the history, which keeps single statements that have run, without their parameters.',
  stay: 'Keep it',
  leave: 'Discard',
};

const STOP_STATEMENTS = {
  title: 'Stop the statements?',
  text: 'Those that have not begun will not run if you leave this page.',
  stay: 'Stay',
  leave: 'Stop and leave',
};

/** The editor's text outlives the page, so that a look at a table does not lose it. */
const draft = { text: '', parameters: '', isEdited: false };
const isUnsaved = () => draft.isEdited && draft.text.trim() !== '';
guard({ isUnsaved, scope: 'tab', question: DISCARD_STATEMENT });

/**
 * The API takes an unknown first word for an expression, and its message is about that. Its message on LIMIT gives no
 * advice.
 * @param {string} statement
 * @param {unknown} error
 */
function explained(statement, error) {
  if (isError(error, 'ValidationException') && String(error).includes('Unsupported clause: LIMIT')) {
    return new Error(
      `DynamoDB's PartiQL has no LIMIT. Leave it out: this page shows ${PAGE_ITEMS} items at a time. A program sets the parameter Limit of ExecuteStatement.`,
    );
  }
  const word = firstWord(statement);
  return word && !beginsRight(statement) && isError(error, 'ValidationException')
    ? new Error(`A statement begins with SELECT, INSERT, UPDATE or DELETE, not with "${word}".`)
    : error;
}

/**
 * Only a SELECT has further pages, so no write is repeated.
 * @param {Request} request
 * @param {string[]} tokens with which the pages begin, from the second to the wanted one
 * @param {AbortSignal} [signal]
 * @returns {Promise<Result>}
 */
async function execute(request, tokens, signal) {
  const statement = request.Statement;
  /** @type {Result} */
  const result = { statement, tokens, items: [], keys: [], next: tokens.at(-1), units: 0 };
  let calls = 0;
  do {
    const paging = { NextToken: result.next, ReturnConsumedCapacity: 'TOTAL', Limit: PAGE_ITEMS };
    const page = await call('ExecuteStatement', { ...request, ...paging });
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
async function executeAndRemember(request, tokens, signal) {
  const statement = request.Statement;
  let hasFailed = true;
  try {
    const result = await execute(request, tokens, signal);
    hasFailed = false;
    return result;
  } catch (error) {
    throw explained(statement, error);
  } finally {
    if (tokens.length === 0 && statement.length <= STATEMENT_CHARACTERS_MAX) {
      remember(statement, hasFailed);
    }
  }
}

/** @param {{result: Result, turn?: (tokens: string[]) => void}} props without `turn`, it has only its first page */
function Outcome({ result: { statement, tokens, items, keys, next, units }, turn }) {
  const [opened, setOpened] = useState(/** @type {Item | undefined} */ (undefined));
  if (items.length === 0 && /^(insert|update|delete)$/i.test(firstWord(statement))) {
    return notice(`The statement succeeded. Write capacity units: ${rate(units)}`, 'good');
  }
  return html`<section class="card" aria-label="Items">
    <header><h2>Items returned (${count(items.length)})</h2><code class="value muted">${visible(statement)}</code></header>
    ${itemGrid(items, keys, setOpened, next ? `No item matches so far.${turn ? ' Choose Next to continue.' : ''}` : 'No item matches.')}
    ${pager(
      `Page ${count(tokens.length + 1)} · Capacity units: ${rate(units)}${next && !turn ? ' · Run it alone to see more' : ''}`,
      turn !== undefined && tokens.length > 0 && (() => turn(tokens.slice(0, -1))),
      turn !== undefined && next !== undefined && (() => turn([...tokens, next])),
    )}
    ${opened && itemViewer('Item', [['DynamoDB JSON', opened]], () => setOpened(undefined))}
  </section>`;
}

/** @param {string} text has run, so it is in the history */
const noteRun = (text) => (draft.isEdited &&= draft.text !== text);

/**
 * Runs statements that are not in the address, one after the other, until one fails. The editor may hold others by
 * their end, so the view names them.
 */
function useWrite() {
  const action = useAction();
  const [last, setLast] = useState(
    /** @type {{text: string, total: number, done: number, results: Result[]} | undefined} */ (undefined),
  );
  const [left] = useState(() => new AbortController());
  useEffect(() => () => left.abort(), []);
  const isScript = last !== undefined && last.total > 1;
  useGuard({ isUnsaved: () => action.busy && isScript, scope: 'page', question: STOP_STATEMENTS });
  const start = (/** @type {string} */ text, /** @type {string} */ parameters) =>
    action.run(async () => {
      let run = { text, total: 0, done: 0, results: /** @type {Result[]} */ ([]) };
      setLast(run);
      const requests = requestsOf(text, parameters);
      setLast((run = { ...run, total: requests.length }));
      try {
        while (run.done < run.total && !left.signal.aborted) {
          const result = await executeAndRemember(requests[run.done], []);
          run = { ...run, done: run.done + 1, results: [...run.results, result].slice(-RESULTS_MAX) };
        }
      } finally {
        setLast(run);
        if (requests.length === 1 && !requests[0].Parameters && text.length <= STATEMENT_CHARACTERS_MAX) {
          noteRun(text);
        }
      }
    });
  const outcomes = useMemo(() => last?.results.map((result) => h(Outcome, { result })), [last]);
  const view = last && [
    html`<p class="muted">${action.busy ? 'Still running' : 'Last run'}: <code>${visible(last.text)}</code></p>`,
    isScript &&
      action.error !== undefined &&
      notice(
        `Statement ${last.done + 1} of ${last.total} has failed. Those before it took effect, and those after it did not run. Unless the server has refused it, it may have taken effect too.`,
        'warn',
      ),
    failure(action.error),
    last.done > RESULTS_MAX && notice(`${last.done} statements succeeded. These are the last ${RESULTS_MAX}.`),
    outcomes,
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

function oneRequest() {
  const [first, ...others] = requestsOf(draft.text, draft.parameters);
  if (others.length > 0) {
    throw new Error('Code is written for one statement, and the editor has several.');
  }
  return first;
}

/** @param {import('../pages.js').PageProps} props */
export default function PartiQL({ path: [table] }) {
  const { hash, parameters, memory } = useAddress();
  const [, redraw] = useState({});
  const [result, setResult] = useState(/** @type {(Result & {subject: string}) | undefined} */ (undefined));
  const reading = useAction();
  const writing = useWrite();
  const write = (/** @type {string} */ text, isEdited = false) =>
    redraw({ ...Object.assign(draft, { text, isEdited }) });
  const inAddress = parameters.get('statement') ?? '';
  // A link could hide a write below a SELECT.
  const hasSeveral = statementsIn(inAddress).length > 1;
  const asked = hasSeveral ? '' : inAddress;
  const askedWith = parameters.get('parameters') ?? '';
  const offered = asked || (table ? `SELECT * FROM "${table}"` : '');
  const subject = JSON.stringify([asked, askedWith]);
  const path = hash.split('?')[0];
  // An address runs only a SELECT, so that neither a link nor a reload writes.
  useLayoutEffect(() => {
    if (offered && !isUnsaved()) {
      draft.parameters = asked ? askedWith : draft.parameters;
      write(offered);
    }
    setResult((last) => (last?.subject === subject ? last : undefined));
    reading.replace(async (signal) => {
      if (isOneSelect(asked)) {
        writing.clearIfEnded();
        const [request] = requestsOf(asked, askedWith);
        const found = await executeAndRemember(request, memory ?? [], signal).finally(() => noteRun(asked));
        setResult((last) => (signal.aborted ? last : { ...found, subject }));
      }
    });
  }, [subject, memory]);
  const submit = () =>
    writing.busy ||
    (isOneSelect(draft.text) && draft.text.length <= STATEMENT_CHARACTERS_MAX
      ? go(addressOf(path, { statement: draft.text, parameters: draft.parameters }), [])
      : (write(draft.text, true), go(path), writing.start(draft.text, draft.parameters)));
  const choose = async (/** @type {string} */ statement) => {
    if (!isUnsaved() || (await ask(DISCARD_STATEMENT))) {
      write(statement);
      scrollTo(0, 0);
    }
  };
  const onChange = (/** @type {string} */ text) => write(text, true);
  const setParameters = (/** @type {string} */ text) =>
    redraw({ ...Object.assign(draft, { parameters: text, isEdited: true }) });
  return html`
    ${heading('PartiQL editor', 'Runs SELECT, INSERT, UPDATE and DELETE. Separate several statements with semicolons.')}
    <form class="card padded" onSubmit=${onSubmit(submit)}>
      ${editor({ label: 'Statement', language: 'partiql', text: draft.text, onChange })}
      ${field('Parameters, one for each question mark', input(draft.parameters, setParameters, { placeholder: '["Acme", 5]' }))}
      ${hint(html`Ctrl-Enter runs it. Example: <code>SELECT * FROM "music" WHERE artist = 'Acme'</code>`)}
      <div class="row">
        <button class="primary" aria-busy=${reading.busy || writing.busy} aria-disabled=${writing.busy} disabled=${!draft.text.trim()}>Run</button>
        ${table && button('Scan table', () => choose(`SELECT * FROM "${table}"`))}
        <span class="grow"></span>
        ${h(CopyAsCode, { operation: 'ExecuteStatement', request: oneRequest })}
      </div>
    </form>
    ${hasSeveral && failure('This address is not valid. It has more than one statement.')}
    ${writing.view} ${failure(reading.error)}
    ${result && h(Outcome, { result, turn: (tokens) => reading.busy || go(hash, tokens) })}
    ${h(History, { onChoose: choose })}
  `;
}
