import { useState } from 'preact/hooks';
import { call } from '../api/client.js';
import { KEY_TYPES } from '../items/search-form.js';
import { dialog } from '../ui/dialog.js';
import { html } from '../ui/html.js';
import { checkbox, field, input, select } from '../ui/parts.js';

export const NAME_RULE = { required: true, pattern: '[\\w.\\-]{3,255}', title: '3 to 255 letters, digits, _ - or .' };
export const FULL_STREAM = { StreamEnabled: true, StreamViewType: 'NEW_AND_OLD_IMAGES' };

/** @param {{onClose: () => void}} props */
export function CreateTable({ onClose }) {
  const [name, setName] = useState('');
  const [keys, setKeys] = useState([
    { AttributeName: '', AttributeType: 'S', KeyType: 'HASH' },
    { AttributeName: '', AttributeType: 'S', KeyType: 'RANGE' },
  ]);
  const [isProvisioned, setProvisioned] = useState(false);
  const [reads, setReads] = useState('100');
  const [writes, setWrites] = useState('100');
  const [streams, setStreams] = useState(false);
  const keyFields = (/** @type {number} */ at, /** @type {string} */ label) => {
    const change = (/** @type {object} */ news) => setKeys(keys.with(at, { ...keys[at], ...news }));
    return html`<div class="fields">
      ${field(
        label,
        input(keys[at].AttributeName, (AttributeName) => change({ AttributeName }), { required: at === 0 }),
      )}
      ${field(
        'Type',
        select(keys[at].AttributeType, (AttributeType) => change({ AttributeType }), Object.entries(KEY_TYPES)),
      )}
    </div>`;
  };
  const create = async () => {
    const named = keys.filter((key) => key.AttributeName);
    await call('CreateTable', {
      TableName: name,
      KeySchema: named.map(({ AttributeName, KeyType }) => ({ AttributeName, KeyType })),
      AttributeDefinitions: named.map(({ AttributeName, AttributeType }) => ({ AttributeName, AttributeType })),
      BillingMode: isProvisioned ? 'PROVISIONED' : 'PAY_PER_REQUEST',
      ProvisionedThroughput: isProvisioned ? { ReadCapacityUnits: +reads, WriteCapacityUnits: +writes } : undefined,
      StreamSpecification: streams ? FULL_STREAM : undefined,
    });
    location.hash = `#/tables/${name}`;
  };
  const units = /** @type {const} */ ({ type: 'number', min: 1, required: true });
  return dialog({
    title: 'Create table',
    content: html`
      ${field('Name', input(name, setName, NAME_RULE))} ${keyFields(0, 'Partition key')} ${keyFields(1, 'Sort key, if any')}
      ${checkbox('Stream its changes', streams, setStreams)}
      ${checkbox('Provision its capacity', isProvisioned, setProvisioned)}
      ${
        isProvisioned &&
        html`<div class="fields">
          ${field('Read units a second', input(reads, setReads, units))}
          ${field('Write units a second', input(writes, setWrites, units))}
        </div>`
      }
    `,
    verb: 'Create',
    act: create,
    onClose,
  });
}
