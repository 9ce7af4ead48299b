import { useState } from 'preact/hooks';
import { visible } from '../ui/format.js';
import { html } from '../ui/html.js';
import { button, checkbox, choice, field, input, onSubmit, select } from '../ui/parts.js';
import { indexesOf, keysOf, NO_CONDITION, WHOLE_TABLE } from './search.js';
import { keyType } from './values.js';

/** @import {Condition, Search} from './search.js' */
/** @typedef {[string, string][]} Options */

/** @type {Options} */
const COMPARISONS = [
  ['=', '='],
  ['<', '<'],
  ['<=', '≤'],
  ['>', '>'],
  ['>=', '≥'],
  ['between', 'between'],
  ['begins_with', 'begins with'],
];
/** @type {Options} */
const FILTERS = [
  ...COMPARISONS,
  ['<>', '≠'],
  ['contains', 'contains'],
  ['attribute_exists', 'exists'],
  ['attribute_not_exists', 'does not exist'],
];
/** @type {[Search['operation'], string][]} */
const OPERATIONS = [
  ['Scan', 'Scan'],
  ['Query', 'Query'],
];
export const KEY_TYPES = { S: 'String', N: 'Number', B: 'Binary' };
const FILTERS_MAX = 10;

/** @param {Condition} condition @param {(change: Partial<Condition>) => void} change */
const operands = ({ operator, value, upper }, change) =>
  operator !== '' &&
  !operator.startsWith('attribute_') &&
  html`${field(
    operator === 'between' ? 'From' : 'Value',
    input(value, (text) => change({ value: text })),
  )}
  ${
    operator === 'between' &&
    field(
      'To',
      input(upper, (text) => change({ upper: text })),
    )
  }`;

/** @param {Table} table @param {Search} search @param {(change: Partial<Search>) => void} change */
function keyFields(table, search, change) {
  const [partitionKey, sortKey] = keysOf(table, search.index);
  const label = (/** @type {string} */ name) => `${visible(name, 40)} (${KEY_TYPES[keyType(table, name)]})`;
  const changeSort = (/** @type {Partial<Condition>} */ news) => change({ sort: { ...search.sort, ...news } });
  return html`<div class="fields">
    ${field(
      label(partitionKey),
      input(search.partition, (partition) => change({ partition }), { required: true }),
    )}
    ${
      sortKey !== undefined &&
      html`${field(
        label(sortKey),
        select(search.sort.operator, (operator) => changeSort({ operator }), [['', 'any'], ...COMPARISONS]),
      )}
      ${operands(search.sort, changeSort)}
      ${checkbox('Descending', search.descends, (descends) => change({ descends }))}`
    }
  </div>`;
}

/** @param {Condition[]} filters @param {number} at @param {(filters: Condition[]) => void} replace */
function filterFields(filters, at, replace) {
  const filter = filters[at];
  const change = (/** @type {Partial<Condition>} */ news) => replace(filters.with(at, { ...filter, ...news }));
  const types = Object.entries({ ...KEY_TYPES, BOOL: 'Boolean' });
  return html`<div class="fields">
    ${field(
      'Attribute',
      input(filter.name, (name) => change({ name }), { required: true }),
    )}
    ${field(
      'Condition',
      select(filter.operator, (operator) => change({ operator }), FILTERS),
    )}
    ${
      !filter.operator.startsWith('attribute_') &&
      field(
        'Type',
        select(filter.type, (type) => change({ type }), types),
      )
    }
    ${operands(filter, change)} ${button('Remove', () => replace(filters.toSpliced(at, 1)))}
  </div>`;
}

/** @param {{table: Table, onRun: (search: Search) => void, actions: View}} props */
export function SearchForm({ table, onRun, actions }) {
  const [search, setSearch] = useState(WHOLE_TABLE);
  const change = (/** @type {Partial<Search>} */ news) => setSearch((last) => ({ ...last, ...news }));
  /** @type {Options} */
  const sources = [
    ['', 'Table'],
    ...indexesOf(table).map((index) => /** @type {[string, string]} */ ([index.IndexName, `Index ${index.IndexName}`])),
  ];
  /** @type {Options} */
  const sizes = [
    ['25', '25'],
    ['50', '50'],
    ['100', '100'],
  ];
  const addFilter = () => change({ filters: [...search.filters, { ...NO_CONDITION, operator: '=' }] });
  return html`<form class="card padded" onSubmit=${onSubmit(() => onRun(search))}>
    <div class="fields">
      ${choice('Operation', search.operation, (operation) => change({ operation }), OPERATIONS)}
      ${
        sources.length > 1 &&
        field(
          'Read from',
          select(search.index, (index) => change({ index }), sources),
        )
      }
      ${field(
        'Items a page',
        select(String(search.pageItems), (size) => change({ pageItems: Number(size) }), sizes),
      )}
    </div>
    ${search.operation === 'Query' && keyFields(table, search, change)}
    ${search.filters.map((_, at) => filterFields(search.filters, at, (filters) => change({ filters })))}
    <div class="row">
      <button class="primary">Run</button>
      ${button('Add filter', addFilter, { disabled: search.filters.length >= FILTERS_MAX })}
      <span class="grow"></span>${actions}
    </div>
  </form>`;
}
