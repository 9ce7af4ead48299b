// The keys of tables and indexes.
import { KEY_TYPES, keyNames, keyType, quoted } from '../items/values.js';
import { fields, formOf } from '../ui/form.js';
import { visible } from '../ui/format.js';
import { html } from '../ui/html.js';

/** @typedef {{name: string, type: string}} KeyDraft An optional key is left out while it has no name. */

export const NAME_RULE = { required: true, pattern: '[\\w.\\-]{3,255}', title: '3 to 255 letters, digits, _ - or .' };
/** @type {KeyDraft} */
export const NO_KEY = { name: '', type: 'S' };

/** @param {Table} table @param {KeySchema} schema @param {'HASH' | 'RANGE'} [kind] */
export const keySummary = (table, schema, kind) =>
  attributeChips(table, keyNames(schema.filter(({ KeyType }) => KeyType === (kind ?? KeyType))));

/** @param {Table} table @param {string[]} names of attributes that the table defines */
export function attributeChips(table, names) {
  const chips = names.map(
    (name) => html`<span class="chip"><bdi>${visible(name, 40)}</bdi> <small>${keyType(table, name)}</small></span>`,
  );
  return chips.length > 0 ? chips : '–';
}

/**
 * @param {string} label
 * @param {KeyDraft} key
 * @param {(key: KeyDraft) => void} onChange
 * @param {{required: boolean, known?: KeyDraft[], more?: View}} options a name among the known keys brings its type
 */
export function keyFields(label, key, onChange, { required, known = [], more }) {
  const named = (/** @type {KeyDraft} */ changed) =>
    onChange(known.find(({ name }) => name && name === changed.name) ?? changed);
  return fields(
    formOf(key, named).text(required ? label : `${label} (optional)`, 'name', { required }),
    formOf(key, onChange).select('Type', 'type', KEY_TYPES),
    more,
  );
}

/** @param {KeyDraft[]} partition @param {KeyDraft[]} sort */
export const keySchemaOf = (partition, sort) =>
  [
    ...partition.map(({ name }) => ({ AttributeName: name, KeyType: 'HASH' })),
    ...sort.map(({ name }) => ({ AttributeName: name, KeyType: 'RANGE' })),
  ].filter(({ AttributeName }) => AttributeName);

/** @param {KeyDraft[]} keys */
export function definitionsOf(keys) {
  /** @type {Map<string, string>} */
  const types = new Map();
  for (const { name, type } of keys.filter((key) => key.name)) {
    if ((types.get(name) ?? type) !== type) {
      throw new Error(`The attribute ${quoted(name)} needs the same type in every key.`);
    }
    types.set(name, type);
  }
  return [...types].map(([AttributeName, AttributeType]) => ({ AttributeName, AttributeType }));
}
