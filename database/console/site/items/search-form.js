import { h } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { eachOf, fields, formOf, hint } from '../ui/form.js';
import { visible } from '../ui/format.js';
import { html } from '../ui/html.js';
import { button, choice, field, onSubmit, select } from '../ui/parts.js';
import { CopyAsCode } from './code-dialog.js';
import {
  ANY_VALUE,
  FILTER_OPERATORS,
  FILTER_TYPES,
  FILTERS_MAX,
  indexesOf,
  KEY_OPERATORS,
  keyConditions,
  PAGE_SIZES,
  requestOf,
  typeAt,
} from './search.js';
import { KEY_TYPES } from './values.js';

/** @import {Comparison, Filter, Search} from './search.js' */

/** @type {[Search['operation'], string][]} */
const OPERATIONS = [
  ['Scan', 'Scan'],
  ['Query', 'Query'],
];
/** @type {Record<string, string>} */
const PLACEHOLDERS = { B: 'Base64', BOOL: 'true or false' };

/** @param {Comparison} comparison @param {(comparison: Comparison) => void} onChange @param {string} type */
function operands(comparison, onChange, type) {
  const { text } = formOf(comparison, onChange);
  const attributes = { placeholder: PLACEHOLDERS[type] };
  if (comparison.operator === '' || comparison.operator.startsWith('attribute_') || type === 'NULL') {
    return undefined;
  }
  return comparison.operator === 'between'
    ? [text('From', 'value', attributes), text('To', 'upper', attributes)]
    : [text('Value', 'value', attributes)];
}

/** @param {Table} table @param {Search} search @param {(search: Search) => void} onChange */
function keyFields(table, search, onChange) {
  const keys = keyConditions(table, search);
  const controls = keys.map(({ name, type, isPartitionKey }, at) => {
    const given = keys.map((_, i) => search.keys[i] ?? ANY_VALUE);
    const change = (/** @type {Comparison} */ key) => onChange({ ...search, keys: given.with(at, key) });
    const form = formOf(given[at], change);
    const label = `${visible(name, 40)} (${KEY_TYPES[type]})`;
    return isPartitionKey
      ? form.text(`Partition key: ${label}`, 'value', { required: true, placeholder: PLACEHOLDERS[type] })
      : [
          form.select(`Sort key: ${label}`, 'operator', { '': 'Any value', ...KEY_OPERATORS }),
          operands(given[at], change, type),
        ];
  });
  const hasSortKey = keys.some((key) => !key.isPartitionKey);
  return fields(controls, hasSortKey && formOf(search, onChange).checkbox('Sort descending', 'descends'));
}

/** @param {Item[]} examples @param {Filter} filter @param {(filter: Filter) => void} onChange @param {View} remove */
function filterFields(examples, filter, onChange, remove) {
  const form = formOf(filter, (changed) => {
    const type = changed.path === filter.path ? undefined : typeAt(changed.path, examples);
    onChange({ ...changed, type: type ?? changed.type });
  });
  return html`<div class="fields filter">
    ${form.text('Attribute name or path', 'path', { required: true })}
    ${form.select('Condition', 'operator', FILTER_OPERATORS)}
    ${!filter.operator.startsWith('attribute_') && form.select('Type', 'type', FILTER_TYPES)}
    ${operands(filter, (comparison) => onChange({ ...filter, ...comparison }), filter.type)} ${remove}
  </div>`;
}

/**
 * @param {{table: Table, shown: Search, examples: Item[], onRun: (search: Search) => void}} props `shown` is the search
 *   of the address. A filter takes its type from the `examples`
 */
export function SearchForm({ table, shown, examples, onRun }) {
  const [search, setSearch] = useState(shown);
  useLayoutEffect(() => setSearch(shown), [JSON.stringify(shown)]);
  const form = formOf(search, setSearch);
  /** @type {[string, string][]} */
  const sources = [['', `Table: ${table.TableName}`]];
  indexesOf(table).forEach(({ IndexName }) => sources.push([IndexName, `Index: ${IndexName}`]));
  const readFrom = (/** @type {string} */ index) => setSearch({ ...search, index });
  const addFilter = () =>
    form.set('filters')([...search.filters, { ...ANY_VALUE, path: '', type: 'S', operator: '=' }]);
  return html`<form class="card padded search" onSubmit=${onSubmit(() => onRun(search))}>
    ${fields(
      choice('Operation', search.operation, form.set('operation'), OPERATIONS),
      (sources.length > 1 || search.index) && field('Table or index', select(search.index, readFrom, sources)),
      form.select('Page size', 'pageSize', PAGE_SIZES),
    )}
    ${search.operation === 'Query' && keyFields(table, search, setSearch)}
    ${eachOf(search.filters, form.set('filters'), (filter, change, remove) => filterFields(examples, filter, change, remove))}
    ${
      search.filters.length > 0 &&
      hint(
        html`Paths look like <code>address.city</code> or <code>tags[0]</code>. Put a name that contains a dot in double quotes: <code>"a.b"</code>.`,
      )
    }
    <div class="row">
      <button class="primary">Run</button>
      ${button('Add filter', addFilter, { disabled: search.filters.length >= FILTERS_MAX })}
      <span class="grow"></span>
      ${h(CopyAsCode, { operation: search.operation, request: () => requestOf(table, search) })}
    </div>
  </form>`;
}
