// Creates, changes and deletes one item.
import { useState } from 'preact/hooks';
import { call, isError } from '../api/client.js';
import { dialog } from '../ui/dialog.js';
import { editor } from '../ui/editor.js';
import { useAction } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { button, choice, failure, notice } from '../ui/parts.js';
import { attribute, fitsPlainJson, isSame, itemText, keyNames, keyType, parseItem, pick } from './values.js';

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
 * Writes only the attributes that were edited, and only if nobody else has changed them. The parameters of old do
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
    'Somebody has changed or deleted this item since you opened it. Nothing was written: open it again.',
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
 * Orders the attributes for reading: the keys first.
 * @param {Item} item
 * @param {string[]} keys
 * @returns {Item}
 */
const ordered = (item, keys) =>
  Object.fromEntries([...new Set([...keys, ...Object.keys(item).sort()])].map((name) => [name, item[name]]));

/** @param {{table: Table, stored?: Item, onDone: (message: string) => void, onClose: () => void}} props */
export function ItemDialog({ table, stored, onDone, onClose }) {
  const keys = keyNames(table.KeySchema);
  const [draft, setDraft] = useState(() => {
    const item = ordered(stored ?? blank(table), keys);
    /** @type {Notation} */
    const notation = fitsPlainJson({ M: item }) ? 'plain' : 'typed';
    return { notation, text: itemText(item, notation) };
  });
  const [deletes, setDeletes] = useState(false);
  const conversion = useAction();
  const convert = (/** @type {Notation} */ notation) =>
    conversion.run(() => {
      const item = parseItem(draft.text, draft.notation);
      if (notation === 'plain' && !fitsPlainJson({ M: item })) {
        throw new Error('Plain JSON has no sets and no binary values, and this item has one.');
      }
      setDraft({ notation, text: itemText(item, notation) });
    });
  const save = async () => {
    const item = parseItem(draft.text, draft.notation);
    if (stored && keys.every((name) => isSame(stored[name], attribute(item, name)))) {
      await update(table, stored, item);
      onDone('The item is saved.');
    } else {
      await create(table, item);
      onDone(stored ? 'The key was changed, so a new item is created. The old one remains.' : 'The item is created.');
    }
  };
  const remove = async () => {
    await call('DeleteItem', { TableName: table.TableName, Key: pick(stored ?? {}, keys) });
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
        <span class="muted">Ctrl-Enter ${deletes ? 'deletes' : 'saves'}</span>
      </div>
      ${editor({ label: 'Item', language: 'json', text: draft.text, onChange })} ${failure(conversion.error)}
      ${deletes && notice('Delete this item? This cannot be undone.', 'warn')}
    `,
    verb: deletes ? 'Delete item' : 'Save',
    act: deletes ? remove : save,
    isDangerous: deletes,
    isWide: true,
    more: stored && button(deletes ? 'Keep' : 'Delete…', () => setDeletes(!deletes)),
    onClose,
  });
}
