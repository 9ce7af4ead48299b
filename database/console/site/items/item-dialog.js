// Creates, changes and deletes one item.
import { h } from 'preact';
import { useState } from 'preact/hooks';
import { call, isError } from '../api/client.js';
import { dialog } from '../ui/dialog.js';
import { editor } from '../ui/editor.js';
import { hint } from '../ui/form.js';
import { useAction, useLoad } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { button, choice, failure, notice } from '../ui/parts.js';
import { readFile } from './files.js';
import { addressOfPlace } from './place.js';
import {
  attribute,
  fitsPlainJson,
  isSame,
  itemText,
  keyNames,
  keyType,
  looksTyped,
  parseItem,
  pick,
  quoted,
} from './values.js';

/** @import {Place} from './place.js' */
/** @import {Notation} from './values.js' */

/** @param {Promise<unknown>} write @param {string} message says what a failed condition means */
const explained = (write, message) =>
  write.catch((error) => {
    throw isError(error, 'ConditionalCheckFailedException') ? new Error(message) : error;
  });

/** @param {Table} table @param {Item} item */
const create = (table, item) =>
  explained(
    call('PutItem', {
      TableName: table.TableName,
      Item: item,
      ConditionExpression: 'attribute_not_exists(#key)',
      ExpressionAttributeNames: { '#key': table.KeySchema[0].AttributeName },
    }),
    'An item with this key exists already. Nothing was written.',
  );

/**
 * Writes only the attributes that were edited, and only if nobody else has changed them. The legacy parameters do
 * that for any number of attributes; an expression is limited to 4 KB.
 * @param {Table} table
 * @param {Item} before
 * @param {Item} after
 */
function update(table, before, after) {
  const keys = keyNames(table.KeySchema);
  const changed = [...new Set([...Object.keys(before), ...Object.keys(after)])].filter(
    (name) => !isSame(attribute(before, name), attribute(after, name)),
  );
  if (changed.length === 0) {
    return Promise.resolve();
  }
  /** @type {(names: string[], item: Item, absent: object) => object} */
  const byName = (names, item, absent) =>
    Object.fromEntries(names.map((name) => [name, attribute(item, name) ? { Value: item[name] } : absent]));
  return explained(
    call('UpdateItem', {
      TableName: table.TableName,
      Key: pick(before, keys),
      AttributeUpdates: byName(changed, after, { Action: 'DELETE' }),
      Expected: byName([...changed, keys[0]], before, { Exists: false }),
    }),
    'Someone has changed or deleted this item since you opened it. Nothing was written: open it again.',
  );
}

/** @param {Table} table @returns {Item} */
const blank = (table) =>
  Object.fromEntries(
    keyNames(table.KeySchema).map((name) => [
      name,
      { [keyType(table, name)]: keyType(table, name) === 'N' ? '0' : '' },
    ]),
  );

/**
 * Returns an item for reading: the keys first, then the other attributes by name.
 * @param {Item} item
 * @param {string[]} keys
 * @param {Notation} [wanted] by default plain JSON, if that can hold the item
 */
function written(item, keys, wanted) {
  const others = Object.keys(item).filter((name) => !keys.includes(name));
  const names = [...Object.keys(pick(item, keys)), ...others.sort()];
  const notation = wanted ?? (names.every((name) => fitsPlainJson(item[name])) ? 'plain' : 'typed');
  return { notation, text: itemText(item, notation, '', names) };
}

/**
 * Reads an item in either notation, whichever is shown. A key is never a map, so it tells them apart.
 * What has another spelling of the types, or an envelope such as {"Item": …}, goes to the reader of `stator import`.
 * @param {Table} table
 * @param {{text: string, notation: Notation}} draft
 */
async function recognize(table, { text, notation }) {
  const plain = parseItem(text, 'plain');
  const key = attribute(plain, table.KeySchema[0].AttributeName);
  if (key && !key.M) {
    // In DynamoDB JSON, a key that has lost its type is a mistake, and must not turn the other values into maps.
    if (notation === 'typed' && Object.values(plain).some(looksTyped)) {
      return parseItem(text, 'typed');
    }
    const mixed = Object.keys(plain).find((name) => !fitsPlainJson(plain[name]));
    if (mixed !== undefined) {
      throw new Error(
        `${quoted(mixed)} has DynamoDB JSON in it, but the key is plain JSON. Write the whole item in one of them. Sets, binary values and maps with one key such as "SS" need DynamoDB JSON.`,
      );
    }
    return plain;
  }
  try {
    return parseItem(text, 'typed');
  } catch (error) {
    const { requests, replaced, badRows } = await readFile(table, new File([text], 'item.json'), {}).catch(() =>
      Promise.reject(error),
    );
    if (requests.length + replaced + badRows.Count > 1) {
      throw new Error('This is more than one item. The tab "Import and export" reads several.', { cause: error });
    }
    const item = requests[0]?.PutRequest?.Item;
    if (!item) {
      throw key
        ? error
        : new Error(badRows.First[0] ?? `The item lacks its key ${quoted(table.KeySchema[0].AttributeName)}.`);
    }
    return item;
  }
}

/** @typedef {{table: Table, place: Place, onDone: (message: string) => void, onClose: () => void}} ItemProps */

/** @param {ItemProps & {stored?: Item}} props */
export function ItemDialog({ table, place, stored, onDone, onClose }) {
  const keys = keyNames(table.KeySchema);
  const original = stored ?? blank(table);
  const [draft, setDraft] = useState(() => {
    const first = written(original, keys);
    return { ...first, unedited: first.text };
  });
  const [deletes, setDeletes] = useState(false);
  const conversion = useAction();
  const convert = (/** @type {Notation} */ notation) =>
    conversion.replace(async (signal) => {
      const item = await recognize(table, draft);
      if (notation === 'plain' && !Object.values(item).every(fitsPlainJson)) {
        throw new Error(
          'Plain JSON has no sets, no binary values and no maps with one key such as "SS", and this item has one.',
        );
      }
      const converted = { ...written(item, keys, notation), unedited: written(original, keys, notation).text };
      setDraft((last) => (last.text === draft.text && !signal.aborted ? converted : last));
    });
  const save = async () => {
    const item = await recognize(table, draft);
    if (stored && keys.every((name) => isSame(stored[name], attribute(item, name)))) {
      await update(table, stored, item);
      onDone('The item is saved.');
    } else {
      await create(table, item);
      onDone(stored ? 'The key was changed, so a new item is created. The old one remains.' : 'The item is created.');
    }
  };
  const remove = async () => {
    await call('DeleteItem', { TableName: table.TableName, Key: pick(original, keys) });
    onDone('The item is deleted.');
  };
  const onChange = (/** @type {string} */ text) => setDraft((last) => ({ ...last, text }));
  return dialog({
    title: stored ? 'Edit item' : 'Create item',
    content: html`
      <div class="row">
        ${choice('Notation', draft.notation, convert, [
          ['plain', 'Plain JSON'],
          ['typed', 'DynamoDB JSON'],
        ])}
        ${hint(`Paste a whole item in either. Ctrl-Enter ${deletes ? 'deletes' : 'saves'}.`)}
      </div>
      ${editor({ label: 'Item', language: 'json', text: draft.text, onChange })} ${failure(conversion.error)}
      ${deletes && notice('Delete this item? This cannot be undone.', 'warn')}
    `,
    verb: deletes ? 'Delete item' : 'Save',
    act: deletes ? remove : save,
    isEdited: draft.text !== draft.unedited,
    isDangerous: deletes,
    isWide: true,
    more: stored && [
      button(deletes ? 'Keep' : 'Delete', () => setDeletes(!deletes)),
      Boolean(table.VectorIndexes?.length) &&
        html`<a class="button" href=${addressOfPlace(table, { ...place, item: undefined, near: pick(stored, keys) })}>Find nearest items</a>`,
    ],
    onClose,
  });
}

/**
 * Reads the item first: a row may be old, or only what an index projects.
 * @param {ItemProps & {itemKey: Item}} props
 */
export function StoredItemDialog({ itemKey: Key, ...props }) {
  const { value, error } = useLoad(
    () => call('GetItem', { TableName: props.table.TableName, Key, ConsistentRead: true }),
    [],
  );
  if (value?.Item) {
    return h(ItemDialog, { ...props, stored: value.Item });
  }
  const content = failure(value ? 'The table has no item with this key. It may have been deleted.' : error);
  return content ? dialog({ title: 'Edit item', content, onClose: props.onClose }) : null;
}
