// Where the user is in the items of a table, as an address. Numbers and binary values stay strings.
import { addressOf } from '../ui/address.js';
import { FILTER_OPERATORS, FILTER_TYPES, FILTERS_MAX, FULL_SCAN, KEY_OPERATORS, PAGE_SIZES } from './search.js';
import { parseItem } from './values.js';

/**
 * @typedef {object} Place
 * @property {import('./search.js').Search} search
 * @property {number} page from 1
 * @property {Item} [after] the key after which the page begins
 * @property {Item | 'new'} [item] the key of the open item
 * @property {Item} [near] the key of the item whose nearest items are shown instead of the page; empty if the user
 *   gives the vector
 * @property {string} [vectorIndex] in which they are sought; by default the first
 */

/** A global index has four attributes in each of its two keys, at most. */
const KEYS_MAX = 8;

/** @param {string[][]} rows */
const rowsText = (rows) => (rows.length > 0 ? JSON.stringify(rows) : undefined);

/** @param {Table} table @param {Place} place */
export function addressOfPlace(table, { search, page, after, item, near, vectorIndex }) {
  const isQuery = search.operation === 'Query';
  return addressOf(`#/tables/${table.TableName}/items`, {
    index: search.index,
    query: isQuery ? JSON.stringify(search.keys.map((key) => [key.operator, key.value, key.upper])) : undefined,
    order: isQuery && search.descends ? 'descending' : undefined,
    filters: rowsText(search.filters.map((each) => [each.path, each.type, each.operator, each.value, each.upper])),
    size: search.pageSize === FULL_SCAN.pageSize ? undefined : search.pageSize,
    page: after && String(page),
    after: after && JSON.stringify(after),
    near: near && JSON.stringify(near),
    vectorIndex: near && vectorIndex,
    item: typeof item === 'object' ? JSON.stringify(item) : item,
  });
}

/** @param {string} text @param {object} allowed */
function oneOf(text, allowed) {
  if (!Object.hasOwn(allowed, text)) {
    throw new Error(`"${text}" is unknown.`);
  }
  return text;
}

/** @param {string | null} text @param {number} width @param {number} rowsMax @returns {string[][]} */
function rowsIn(text, width, rowsMax) {
  const rows = JSON.parse(text ?? '[]');
  const isRow = (/** @type {unknown} */ row) =>
    Array.isArray(row) && row.length === width && row.every((cell) => typeof cell === 'string');
  if (!Array.isArray(rows) || rows.length > rowsMax || !rows.every(isRow)) {
    throw new Error('Its conditions are malformed.');
  }
  return rows;
}

/**
 * Anybody can write an address, so this throws unless it holds what the form could have given.
 * @param {URLSearchParams} parameters
 * @returns {Place}
 */
export function placeIn(parameters) {
  const [index, query, after, item, near] = ['index', 'query', 'after', 'item', 'near'].map((name) =>
    parameters.get(name),
  );
  if (index && !/^[\w.-]{3,255}$/.test(index)) {
    throw new Error(`"${index}" is not the name of an index.`);
  }
  return {
    search: {
      operation: query ? 'Query' : 'Scan',
      index: index ?? '',
      keys: rowsIn(query, 3, KEYS_MAX).map(([operator, value, upper]) => ({
        operator: operator && oneOf(operator, KEY_OPERATORS),
        value,
        upper,
      })),
      filters: rowsIn(parameters.get('filters'), 5, FILTERS_MAX).map(([path, type, operator, value, upper]) => ({
        path,
        type: oneOf(type, FILTER_TYPES),
        operator: oneOf(operator, FILTER_OPERATORS),
        value,
        upper,
      })),
      descends: parameters.get('order') === 'descending',
      pageSize: oneOf(parameters.get('size') ?? FULL_SCAN.pageSize, PAGE_SIZES),
    },
    page: after ? Math.max(2, parseInt(parameters.get('page') ?? '') || 2) : 1,
    after: after ? parseItem(after, 'typed') : undefined,
    near: near ? parseItem(near, 'typed') : undefined,
    vectorIndex: parameters.get('vectorIndex') ?? undefined,
    item: item === 'new' ? item : item ? parseItem(item, 'typed') : undefined,
  };
}
