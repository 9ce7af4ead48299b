import { useState } from 'preact/hooks';
import { call } from '../api/client.js';
import { itemGrid, itemViewer } from '../items/item-grid.js';
import { keyNames } from '../items/values.js';
import { editor } from '../ui/editor.js';
import { count, counted, rate } from '../ui/format.js';
import { pager } from '../ui/grid.js';
import { useAction } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { failure, heading, notice, onSubmit } from '../ui/parts.js';

/** @typedef {{statement: string, tokens: string[], items: Item[], keys: string[], next?: string, units: number}} Result */

const PAGE_ITEMS = 50;
const CALLS_PER_PAGE_MAX = 40;

/** Outlives the page, so that a look at a table does not lose the statement. */
let lastText = '';

/**
 * Only a SELECT has further pages, so no write is repeated.
 * @param {string} statement
 * @param {string[]} tokens with which the pages begin, from the second to the wanted one
 * @returns {Promise<Result>}
 */
async function execute(statement, tokens) {
  /** @type {Result} */
  const result = { statement, tokens, items: [], keys: [], next: tokens.at(-1), units: 0 };
  let calls = 0;
  do {
    const request = { Statement: statement, NextToken: result.next, ReturnConsumedCapacity: 'TOTAL' };
    const page = await call('ExecuteStatement', { ...request, Limit: PAGE_ITEMS });
    result.items.push(...(page.Items ?? []));
    result.next = page.NextToken;
    result.units += page.ConsumedCapacity?.CapacityUnits ?? 0;
  } while (result.next && result.items.length < PAGE_ITEMS && ++calls < CALLS_PER_PAGE_MAX);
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

/** @param {import('../pages.js').PageProps} props */
export default function PartiQL({ path: [table] }) {
  const [text, setText] = useState(table ? `SELECT * FROM "${table}"` : lastText);
  const [result, setResult] = useState(/** @type {Result | undefined} */ (undefined));
  const [opened, setOpened] = useState(/** @type {Item | undefined} */ (undefined));
  const action = useAction();
  lastText = text;
  const run = (/** @type {string} */ statement, /** @type {string[]} */ tokens) =>
    action.run(async () => {
      setResult((last) => (last?.statement === statement && /^\s*select\b/i.test(statement) ? last : undefined));
      setResult(await execute(statement, tokens));
    });
  const show = (/** @type {Result} */ { statement, tokens, items, keys, next, units }) =>
    items.length === 0 && /^\s*(insert|update|delete)\b/i.test(statement)
      ? notice(`Done, for ${rate(units)} write units.`, 'good')
      : html`<section class="card" aria-label="Items">
          ${itemGrid(items, keys, setOpened, next ? 'No item matches so far. Next reads on.' : 'No item matches.')}
          ${pager(
            `Page ${count(tokens.length + 1)} · ${counted(items.length, 'item')} · ${rate(units)} capacity units`,
            tokens.length > 0 && (() => run(statement, tokens.slice(0, -1))),
            next !== undefined && (() => run(statement, [...tokens, next])),
          )}
        </section>`;
  return html`
    ${heading('PartiQL', 'One SELECT, INSERT, UPDATE or DELETE at a time.')}
    <form class="card padded" onSubmit=${onSubmit(() => run(text, []))}>
      ${editor({ label: 'Statement', language: 'partiql', text, onChange: setText })}
      <div class="row">
        <button class="primary" aria-busy=${action.busy} disabled=${!text.trim()}>Run</button>
        <span class="muted">Ctrl-Enter runs. Example: <code>SELECT * FROM "music" WHERE artist = 'Acme'</code></span>
      </div>
    </form>
    ${failure(action.error)}
    ${opened && itemViewer('Item', [['DynamoDB JSON', opened]], () => setOpened(undefined))}
    ${result && show(result)}
  `;
}
