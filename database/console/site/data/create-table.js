import { useState } from 'preact/hooks';
import { call } from '../api/client.js';
import { go } from '../ui/address.js';
import { dialog } from '../ui/dialog.js';
import { eachOf, fields, formOf, hint } from '../ui/form.js';
import { html } from '../ui/html.js';
import { button, notice } from '../ui/parts.js';
import { CAPACITY, whenActive } from './capacity.js';
import { differs } from './edit-settings.js';
import {
  GLOBAL_INDEXES_MAX,
  indexFields,
  indexMembers,
  keysOfIndex,
  LOCAL_INDEXES_MAX,
  newIndex,
} from './index-form.js';
import { definitionsOf, keyFields, keySchemaOf, NAME_RULE, NO_KEY } from './keys.js';
import { SETTINGS } from './settings.js';
import { NEW_VECTOR_INDEX, searchAttributes, VECTOR_INDEXES_MAX, vectorFields, vectorMembers } from './vector-form.js';

/** @import {IndexDraft} from './index-form.js' */
/** @import {KeyDraft} from './keys.js' */
/** @import {Setting} from './settings.js' */
/** @import {VectorDraft} from './vector-form.js' */
/** @typedef {{name: string, partition: KeyDraft, sort: KeyDraft, indexes: IndexDraft[], vectors: VectorDraft[], values: any[]}} TableDraft */

/** @type {TableDraft} */
const BLANK = {
  name: '',
  partition: NO_KEY,
  sort: NO_KEY,
  indexes: [],
  vectors: [],
  values: SETTINGS.map((setting) => setting.initial),
};

/** @param {TableDraft} draft */
const ownerOf = ({ partition, sort, values }) => ({
  mode: values[SETTINGS.indexOf(CAPACITY)].mode,
  keys: [partition, sort],
});

/** @param {TableDraft} draft */
function requestOf(draft) {
  const indexes = (/** @type {boolean} */ isLocal) => {
    const all = draft.indexes.filter((index) => index.isLocal === isLocal);
    return all.length > 0 ? all.map((index) => indexMembers(index, ownerOf(draft))) : undefined;
  };
  return {
    TableName: draft.name,
    KeySchema: keySchemaOf([draft.partition], [draft.sort]),
    AttributeDefinitions: definitionsOf([
      draft.partition,
      draft.sort,
      ...draft.indexes.flatMap(keysOfIndex),
      ...draft.vectors.flatMap(searchAttributes),
    ]),
    GlobalSecondaryIndexes: indexes(false),
    LocalSecondaryIndexes: indexes(true),
    VectorIndexes: draft.vectors.length > 0 ? draft.vectors.map(vectorMembers) : undefined,
    ...Object.assign({}, ...SETTINGS.map((setting, at) => setting.members?.(draft.values[at]))),
  };
}

/** @param {string} title @param {View} summary @param {View} content */
const section = (title, summary, content) =>
  html`<details key=${title}>
    <summary><strong>${title}</strong><span class="muted">${summary}</span></summary>
    <div>${content}</div>
  </details>`;

/** @param {TableDraft} draft @param {(indexes: IndexDraft[]) => void} onChange */
function indexSection(draft, onChange) {
  const { indexes } = draft;
  const locals = indexes.filter((index) => index.isLocal).length;
  const globals = indexes.length - locals;
  const add = (/** @type {boolean} */ isLocal) => () => onChange([...indexes, newIndex(isLocal)]);
  return section('Secondary indexes', indexes.length > 0 ? `${globals} global, ${locals} local` : 'None', [
    eachOf(
      indexes,
      onChange,
      (index, change, remove) =>
        html`<fieldset>
          <legend>${index.isLocal ? 'Local' : 'Global'} secondary index</legend>
          ${indexFields(index, change, ownerOf(draft))} ${fields(remove)}
        </fieldset>`,
    ),
    fields(
      button('Add global index', add(false), { disabled: globals >= GLOBAL_INDEXES_MAX }),
      button('Add local index', add(true), { disabled: locals >= LOCAL_INDEXES_MAX || !draft.sort.name }),
    ),
    hint('A local index needs a table with a sort key, and cannot be added later.'),
  ]);
}

/** @param {TableDraft} draft @param {(indexes: VectorDraft[]) => void} onChange */
function vectorSection(draft, onChange) {
  const { vectors } = draft;
  const add = () => onChange([...vectors, NEW_VECTOR_INDEX]);
  return section('Vector indexes', vectors.length || 'None', [
    eachOf(
      vectors,
      onChange,
      (index, change, remove) =>
        html`<fieldset><legend>Vector index</legend>${vectorFields(index, change, ownerOf(draft))} ${fields(remove)}</fieldset>`,
    ),
    fields(button('Add vector index', add, { disabled: vectors.length >= VECTOR_INDEXES_MAX })),
  ]);
}

/** @param {{onClose: () => void}} props */
export function CreateTable({ onClose }) {
  const [draft, setDraft] = useState(BLANK);
  // Once the table exists: the settings that CreateTable does not take, and that are still to be written.
  const [pending, setPending] = useState(/** @type {Setting<any>[] | undefined} */ (undefined));
  const form = formOf(draft, setDraft);
  const valueOf = (/** @type {Setting<any>} */ setting) => draft.values[SETTINGS.indexOf(setting)];
  const create = async (/** @type {AbortSignal} */ left) => {
    if (!pending) {
      await call('CreateTable', requestOf(draft));
    }
    const later = (pending ?? SETTINGS).filter((each) => !each.members && differs(valueOf(each), each.initial));
    for (const [at, setting] of later.entries()) {
      try {
        await setting.write({ table: await whenActive(draft.name) }, valueOf(setting), setting.initial);
      } catch (error) {
        setPending(later.slice(at));
        throw error;
      }
    }
    return left.aborted || go(`#/tables/${draft.name}`);
  };
  const sections = (pending ?? SETTINGS).map((setting) => {
    const change = (/** @type {unknown} */ value) =>
      form.set('values')(draft.values.with(SETTINGS.indexOf(setting), value));
    return section(setting.title, setting.summary(valueOf(setting)), setting.fields(valueOf(setting), change));
  });
  return dialog({
    title: 'Create table',
    content: pending
      ? [
          notice(
            `The table ${draft.name} is created, but these settings are not applied. Retry, or turn them off.`,
            'warn',
          ),
          html`<div class="sections">${sections}</div>`,
        ]
      : [
          form.text('Table name', 'name', NAME_RULE),
          keyFields('Partition key', draft.partition, form.set('partition'), { required: true }),
          keyFields('Sort key', draft.sort, form.set('sort'), { required: false }),
          html`<div class="sections">${indexSection(draft, form.set('indexes'))}${vectorSection(draft, form.set('vectors'))}${sections}</div>`,
        ],
    verb: pending ? 'Retry' : 'Create table',
    act: create,
    isEdited: differs(draft, BLANK),
    isWide: true,
    onClose,
  });
}
