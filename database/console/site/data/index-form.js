// A new secondary index, of a new table or of one that exists.
import { eachOf, fields, formOf } from '../ui/form.js';
import { button } from '../ui/parts.js';
import { CAPACITY, throughputFields, throughputMembers, WARM_THROUGHPUT, warmMembers } from './capacity.js';
import { keyFields, keySchemaOf, NAME_RULE, NO_KEY } from './keys.js';

/** @import {KeyDraft} from './keys.js' */
/**
 * @typedef {object} IndexDraft
 * @property {boolean} isLocal
 * @property {string} name empty for one that is made of the keys
 * @property {KeyDraft[]} partition empty for a local index
 * @property {KeyDraft[]} sort
 * @property {string} projection
 * @property {string} included names, one in each line
 * @property {import('./capacity.js').Capacity} capacity its mode does not count
 * @property {import('./capacity.js').Units} warm
 */
/** @typedef {Pick<IndexDraft, 'name' | 'projection' | 'included'>} CommonDraft What every kind of index has. */
/** @typedef {{mode: string, keys: KeyDraft[]}} Owner The table's capacity mode and key attributes, its partition key first. */

export const GLOBAL_INDEXES_MAX = 20;
export const LOCAL_INDEXES_MAX = 5;
/** @type {Record<string, string>} */
export const PROJECTIONS = { ALL: 'All', KEYS_ONLY: 'Only keys', INCLUDE: 'Include' };
const ATTRIBUTES_PER_KEY_MAX = 4;

/** @param {boolean} isLocal @returns {IndexDraft} */
export const newIndex = (isLocal) => ({
  isLocal,
  name: '',
  partition: isLocal ? [] : [NO_KEY],
  sort: [NO_KEY],
  projection: 'ALL',
  included: '',
  capacity: CAPACITY.initial,
  warm: WARM_THROUGHPUT.initial,
});

/** @param {IndexDraft} index */
export const keysOfIndex = (index) => [...index.partition, ...index.sort].filter((key) => key.name);

/** @param {{name: string}[]} attributes */
const suggestedName = (attributes) =>
  [...attributes.map(({ name }) => name.replace(/[^\w.-]/g, '_')), 'index'].filter(Boolean).join('-').slice(-255);

/**
 * @template {CommonDraft} D
 * @param {D} index @param {(index: D) => void} onChange @param {{name: string}[]} attributes give the default name
 */
export function commonFields(index, onChange, attributes) {
  const form = formOf(/** @type {CommonDraft} */ (index), (changed) => onChange({ ...index, ...changed }));
  return [
    fields(
      form.text('Index name', 'name', { ...NAME_RULE, required: false, placeholder: suggestedName(attributes) }),
      form.select('Attribute projections', 'projection', PROJECTIONS),
    ),
    index.projection === 'INCLUDE' && form.lines('Attributes to include, one per line', 'included', 3),
  ];
}

/** @param {CommonDraft} index @param {{name: string}[]} attributes give the default name */
export const commonMembers = (index, attributes) => ({
  IndexName: index.name || suggestedName(attributes),
  Projection: {
    ProjectionType: index.projection,
    NonKeyAttributes: index.projection === 'INCLUDE' ? index.included.split('\n').filter(Boolean) : undefined,
  },
});

/** @param {IndexDraft} index @param {(index: IndexDraft) => void} onChange @param {Owner} owner */
export function indexFields(index, onChange, { mode, keys: known }) {
  const form = formOf(index, onChange);
  /** @type {(label: string, member: 'partition' | 'sort') => View} */
  const key = (label, member) => {
    const parts = index[member];
    const add = () => form.set(member)([...parts, NO_KEY]);
    const adder = !index.isLocal && button('Add attribute', add, { disabled: parts.length >= ATTRIBUTES_PER_KEY_MAX });
    const required = member === 'partition' || index.isLocal || parts.length > 1;
    return eachOf(parts, form.set(member), (part, change, remove, at) =>
      keyFields(at === 0 ? label : `${label}, attribute ${at + 1}`, part, change, {
        required,
        known,
        more: at === 0 ? adder : remove,
      }),
    );
  };
  return [
    key('Partition key', 'partition'),
    key('Sort key', 'sort'),
    commonFields(index, onChange, keysOfIndex(index)),
    !index.isLocal && [
      throughputFields({ ...index.capacity, mode }, form.set('capacity')),
      WARM_THROUGHPUT.fields(index.warm, form.set('warm')),
    ],
  ];
}

/** @param {IndexDraft} index @param {Owner} owner */
export const indexMembers = (index, { mode, keys }) => ({
  ...commonMembers(index, keysOfIndex(index)),
  KeySchema: keySchemaOf(index.isLocal ? [keys[0]] : index.partition, index.sort),
  ...(index.isLocal ? {} : { ...throughputMembers({ ...index.capacity, mode }), ...warmMembers(index.warm) }),
});
