// Turns the form of the items tab into Scan and Query, and reads their pages.
import { call } from '../api/client.js';
import { keyNames, keyType, pick } from './values.js';

/** @typedef {{name: string, operator: string, type: string, value: string, upper: string}} Condition */
/**
 * @typedef {object} Search
 * @property {'Scan' | 'Query'} operation
 * @property {string} index empty for the table
 * @property {string} partition the value of the partition key
 * @property {Condition} sort its operator is empty for all sort keys
 * @property {Condition[]} filters
 * @property {boolean} descends
 * @property {number} pageItems
 */

/** A filter can reject every item. The user then decides whether to read on. */
const CALLS_PER_PAGE_MAX = 10;
const FILTERED_ITEMS_PER_CALL = 1000;

/** @type {Condition} */
export const NO_CONDITION = { name: '', operator: '', type: 'S', value: '', upper: '' };

/** @type {Search} */
export const WHOLE_TABLE = {
  operation: 'Scan',
  index: '',
  partition: '',
  sort: NO_CONDITION,
  filters: [],
  descends: false,
  pageItems: 25,
};

/** @param {Table} table */
export const indexesOf = (table) => [...(table.GlobalSecondaryIndexes ?? []), ...(table.LocalSecondaryIndexes ?? [])];

/** @param {Table} table @param {string} index */
export const keysOf = (table, index) =>
  keyNames((indexesOf(table).find((each) => each.IndexName === index) ?? table).KeySchema);

/** @param {Table} table @param {Search} search */
export const shownKeys = (table, search) => [...new Set([...keysOf(table, search.index), ...keysOf(table, '')])];

/** @param {string} type @param {string} text @returns {Value} */
function typed(type, text) {
  if (type === 'BOOL' && !/^(true|false)$/i.test(text.trim())) {
    throw new Error(`A Boolean is true or false, not "${text}".`);
  }
  return type === 'BOOL' ? { BOOL: /true/i.test(text) } : { [type]: type === 'S' ? text : text.trim() };
}

/**
 * Names and values go into placeholders, never into an expression.
 * @param {Table} table
 * @param {Search} search
 */
function requestOf(table, search) {
  /** @type {Record<string, string>} */
  const names = {};
  /** @type {Item} */
  const values = {};
  const expression = (/** @type {Condition} */ { name, operator, type, value, upper }) => {
    const path = `#n${Object.keys(names).length}`;
    names[path] = name;
    const operand = (/** @type {string} */ text) => {
      const placeholder = `:v${Object.keys(values).length}`;
      values[placeholder] = typed(type, text);
      return placeholder;
    };
    if (operator === 'between') {
      return `${path} BETWEEN ${operand(value)} AND ${operand(upper)}`;
    }
    if (operator.startsWith('attribute_')) {
      return `${operator}(${path})`;
    }
    return /^\w/.test(operator) ? `${operator}(${path}, ${operand(value)})` : `${path} ${operator} ${operand(value)}`;
  };
  const all = (/** @type {Condition[]} */ conditions) => conditions.map(expression).join(' AND ') || undefined;
  const [partitionKey, sortKey] = keysOf(table, search.index);
  const ofKeys = [
    { ...NO_CONDITION, name: partitionKey, operator: '=', value: search.partition },
    ...(sortKey !== undefined && search.sort.operator ? [{ ...search.sort, name: sortKey }] : []),
  ].map((condition) => ({ ...condition, type: keyType(table, condition.name) }));
  return {
    TableName: table.TableName,
    IndexName: search.index || undefined,
    ConsistentRead: !table.GlobalSecondaryIndexes?.some((index) => index.IndexName === search.index),
    ReturnConsumedCapacity: 'TOTAL',
    ...(search.operation === 'Query'
      ? { KeyConditionExpression: all(ofKeys), ScanIndexForward: !search.descends }
      : {}),
    FilterExpression: all(search.filters),
    ExpressionAttributeNames: Object.keys(names).length > 0 ? names : undefined,
    ExpressionAttributeValues: Object.keys(values).length > 0 ? values : undefined,
  };
}

/**
 * Reads one item more than the page takes, so that the last page is known to be the last.
 * @param {Table} table
 * @param {Search} search
 * @param {Item | undefined} start
 */
export async function readPage(table, search, start) {
  const request = requestOf(table, search);
  /** @type {Item[]} */
  const items = [];
  let next = start;
  let read = 0;
  let units = 0;
  for (
    let calls = 0;
    calls < CALLS_PER_PAGE_MAX && items.length <= search.pageItems && (next || calls === 0);
    calls++
  ) {
    const Limit = search.filters.length > 0 ? FILTERED_ITEMS_PER_CALL : search.pageItems + 1 - items.length;
    const page = await call(search.operation, { ...request, Limit, ExclusiveStartKey: next });
    items.push(...(page.Items ?? []));
    next = page.LastEvaluatedKey;
    read += page.ScannedCount ?? 0;
    units += page.ConsumedCapacity?.CapacityUnits ?? 0;
  }
  if (items.length > search.pageItems) {
    items.length = search.pageItems;
    next = pick(items[items.length - 1], shownKeys(table, search));
  }
  return { items, next, read, units };
}
