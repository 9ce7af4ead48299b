// A new vector index, of a new table or of one that exists.
import { DISTANCES } from '../items/nearest.js';
import { eachOf, fields, formOf, hint } from '../ui/form.js';
import { button } from '../ui/parts.js';
import { commonFields, commonMembers } from './index-form.js';
import { keyFields, NO_KEY } from './keys.js';

/** @import {CommonDraft, Owner} from './index-form.js' */
/** @import {KeyDraft} from './keys.js' */
/** @typedef {CommonDraft & {attribute: string, dimensions: string, distance: string, partition: KeyDraft, filters: KeyDraft[]}} VectorDraft */

export const VECTOR_INDEXES_MAX = 5;
const DIMENSIONS_MAX = 4_096;
const FILTERS_MAX = 18;

/** @type {VectorDraft} */
export const NEW_VECTOR_INDEX = {
  name: '',
  attribute: '',
  dimensions: '',
  distance: 'COSINE',
  partition: NO_KEY,
  filters: [],
  projection: 'ALL',
  included: '',
};

/** @param {VectorDraft} index */
export const searchAttributes = (index) => [index.partition, ...index.filters].filter((key) => key.name);

/** @param {VectorDraft} index @param {(index: VectorDraft) => void} onChange @param {Owner} owner */
export function vectorFields(index, onChange, { mode, keys: known }) {
  const form = formOf(index, onChange);
  const add = () => form.set('filters')([...index.filters, NO_KEY]);
  return [
    mode === 'PROVISIONED' && hint('A vector index needs a table with on-demand capacity.'),
    fields(
      form.text('Vector attribute', 'attribute', { required: true }),
      form.number('Dimensions', 'dimensions', { required: true, max: DIMENSIONS_MAX }),
      form.select('Distance function', 'distance', DISTANCES),
    ),
    keyFields('Partition key', index.partition, form.set('partition'), { required: false, known }),
    hint('With a partition key, a search covers only the items that have one value of it.'),
    eachOf(index.filters, form.set('filters'), (filter, change, more, at) =>
      keyFields(`Filter attribute ${at + 1}`, filter, change, { required: true, known, more }),
    ),
    fields(button('Add filter attribute', add, { disabled: index.filters.length >= FILTERS_MAX })),
    commonFields(index, onChange, [{ name: index.attribute }]),
  ];
}

/** @param {VectorDraft} index */
export function vectorMembers(index) {
  const schema = searchAttributes(index).map(({ name }, at) => ({
    AttributeName: name,
    SearchSchemaElementType: at === 0 && index.partition.name ? 'HASH' : 'INLINE_FILTER',
  }));
  return {
    ...commonMembers(index, [{ name: index.attribute }]),
    VectorAttribute: { AttributeName: index.attribute },
    Dimensions: Number(index.dimensions),
    DistanceFunction: index.distance,
    SearchSchema: schema.length > 0 ? schema : undefined,
  };
}
