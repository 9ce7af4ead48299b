// Turns the form of the items tab into Scan and Query, and reads their pages.
import { call } from '../api/client.js';
import { attribute, KEY_TYPES, keyNames, keyType, pick, quoted, typeOf } from './values.js';

/** @typedef {{operator: string, value: string, upper: string}} Comparison */
/** @typedef {Comparison & {path: string, type: string}} Filter */
/**
 * @typedef {object} Search
 * @property {'Scan' | 'Query'} operation
 * @property {string} index empty for the table
 * @property {Comparison[]} keys in the order of the key schema; a sort key without an operator takes any value
 * @property {Filter[]} filters
 * @property {boolean} descends
 * @property {string} pageSize
 */

/** A filter can reject every item. The user then decides whether to continue. */
const CALLS_PER_PAGE_MAX = 10;
const FILTERED_ITEMS_PER_CALL = 1000;
export const FILTERS_MAX = 10;

export const PAGE_SIZES = { 25: '25', 50: '50', 100: '100' };
export const KEY_OPERATORS = {
  '=': 'Equal to',
  '<=': 'Less than or equal to',
  '<': 'Less than',
  '>=': 'Greater than or equal to',
  '>': 'Greater than',
  between: 'Between',
  begins_with: 'Begins with',
};
export const FILTER_OPERATORS = {
  ...KEY_OPERATORS,
  '<>': 'Not equal to',
  attribute_exists: 'Exists',
  attribute_not_exists: 'Not exists',
  contains: 'Contains',
  'NOT contains': 'Not contains',
};
export const FILTER_TYPES = { ...KEY_TYPES, BOOL: 'Boolean', NULL: 'Null' };

/** @type {Comparison} */
export const ANY_VALUE = { operator: '', value: '', upper: '' };

/** @type {Search} */
export const FULL_SCAN = { operation: 'Scan', index: '', keys: [], filters: [], descends: false, pageSize: '25' };

/** @param {Table} table */
export const indexesOf = (table) => [...(table.GlobalSecondaryIndexes ?? []), ...(table.LocalSecondaryIndexes ?? [])];

/** @param {Table} table @param {string} index */
const schemaOf = (table, index) => (indexesOf(table).find((each) => each.IndexName === index) ?? table).KeySchema;

/** @param {Table} table @param {Search} search */
export const shownKeys = (table, search) => [
  ...new Set(keyNames([...schemaOf(table, search.index), ...table.KeySchema])),
];

/**
 * Returns the key attributes that a Query can compare. A global index may have several of each kind, and one of its
 * sort key counts only if those before it are compared for equality.
 * @param {Table} table
 * @param {Search} search
 */
export function keyConditions(table, search) {
  const all = schemaOf(table, search.index).map(({ AttributeName: name, KeyType }, at) => {
    const given = search.keys[at] ?? ANY_VALUE;
    const isPartitionKey = KeyType === 'HASH';
    return {
      ...given,
      operator: isPartitionKey ? '=' : given.operator,
      name,
      type: keyType(table, name),
      isPartitionKey,
    };
  });
  return all.filter((_, at) => all.slice(0, at).every(({ operator }) => operator === '='));
}

/** A name, plain or as a string of JSON, then indexes of lists, then a dot or the end. */
const PATH_STEP = /("(?:[^"\\]|\\.)*"|[^".[][^.[]*)((?:\[\d+\])*)(?:\.(?!$)|$)/gy;

/**
 * Reads `address.lines[0]` or `"a.b"`.
 * @param {string} path
 */
export function stepsOf(path) {
  const steps = [...path.matchAll(PATH_STEP)];
  const wrong = new Error(
    `${quoted(path)} is not an attribute name or path. Write address.city or tags[0], and put a name that contains . or [ in double quotes.`,
  );
  if (steps.length === 0 || steps.map(([step]) => step).join('') !== path) {
    throw wrong;
  }
  try {
    return steps.map(([, name, indexes]) => ({
      name: name.startsWith('"') ? String(JSON.parse(name)) : name,
      indexes,
    }));
  } catch {
    throw wrong;
  }
}

/**
 * Returns the type with which a filter should compare the path, if one of the items has a value there. For a set that
 * is the type of its members.
 * @param {string} path
 * @param {Item[]} items
 */
export function typeAt(path, items) {
  let steps;
  try {
    steps = stepsOf(path.trim());
  } catch {
    return undefined; // The user is still typing it.
  }
  const valueIn = (/** @type {Item} */ item) =>
    steps.reduce(
      (outer, { name, indexes }) =>
        (indexes.match(/\d+/g) ?? []).reduce((list, at) => list?.L?.[Number(at)], attribute(outer?.M ?? {}, name)),
      /** @type {Value | undefined} */ ({ M: item }),
    );
  return items
    .map(valueIn)
    .map((value) => (value ? typeOf(value).replace(/^([SNB])S$/, '$1') : ''))
    .find((type) => type !== 'NULL' && Object.hasOwn(FILTER_TYPES, type));
}

/** @param {string} type @param {string} text @returns {Value} */
export function typed(type, text) {
  if (type === 'BOOL' && !/^(true|false)$/i.test(text.trim())) {
    throw new Error(`A Boolean is true or false, not "${text}".`);
  }
  if (type === 'B' && !/^([A-Za-z\d+/]{4})*([A-Za-z\d+/]{2}==|[A-Za-z\d+/]{3}=)?$/.test(text.trim())) {
    throw new Error(`A binary value is written in Base64, and "${text}" is not.`);
  }
  if (type === 'BOOL' || type === 'NULL') {
    return { [type]: type === 'NULL' || /true/i.test(text) };
  }
  return { [type]: type === 'S' ? text : text.trim() };
}

/**
 * Names and values go into placeholders, never into an expression.
 * @param {Table} table
 * @param {Search} search
 */
export function requestOf(table, search) {
  /** @type {Record<string, string>} */
  const names = {};
  /** @type {Item} */
  const values = {};
  const named = (/** @type {string} */ name) => {
    const placeholder = `#n${Object.keys(names).length}`;
    names[placeholder] = name;
    return placeholder;
  };
  /** @type {(path: string, comparison: Comparison & {type: string}) => string} */
  const expression = (path, { operator, type, value, upper }) => {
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
  const isQuery = search.operation === 'Query';
  const ofKeys = (isQuery ? keyConditions(table, search) : [])
    .filter(({ operator }) => operator)
    .map((key) => expression(named(key.name), key));
  const ofFilters = search.filters.map((filter) => {
    const steps = stepsOf(filter.path.trim()).map(({ name, indexes }) => named(name) + indexes);
    return expression(steps.join('.'), filter);
  });
  return {
    TableName: table.TableName,
    IndexName: search.index || undefined,
    ConsistentRead: !table.GlobalSecondaryIndexes?.some((index) => index.IndexName === search.index) || undefined,
    KeyConditionExpression: ofKeys.join(' AND ') || undefined,
    ScanIndexForward: isQuery && search.descends ? false : undefined,
    FilterExpression: ofFilters.join(' AND ') || undefined,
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
  const request = { ...requestOf(table, search), ReturnConsumedCapacity: 'TOTAL' };
  const pageSize = Number(search.pageSize);
  /** @type {Item[]} */
  const items = [];
  let next = start;
  let read = 0;
  let units = 0;
  for (let calls = 0; calls < CALLS_PER_PAGE_MAX && items.length <= pageSize && (next || calls === 0); calls++) {
    const Limit = search.filters.length > 0 ? FILTERED_ITEMS_PER_CALL : pageSize + 1 - items.length;
    const page = await call(search.operation, { ...request, Limit, ExclusiveStartKey: next });
    items.push(...(page.Items ?? []));
    next = page.LastEvaluatedKey;
    read += page.ScannedCount ?? 0;
    units += page.ConsumedCapacity?.CapacityUnits ?? 0;
  }
  if (items.length > pageSize) {
    items.length = pageSize;
    next = pick(items[items.length - 1], shownKeys(table, search));
  }
  return { items, next, read, units };
}
