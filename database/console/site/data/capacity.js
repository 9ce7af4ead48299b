// The capacity and the warm throughput of a table or a global index.
import { call } from '../api/client.js';
import { eachOf, fields, formOf, hint } from '../ui/form.js';
import { count } from '../ui/format.js';
import { pause } from '../ui/hooks.js';
import { html } from '../ui/html.js';

/** @import {Setting, Subject} from './settings.js' */
/** @typedef {{reads: string, writes: string}} Units As typed; empty for none. */
/**
 * @typedef {object} Capacity
 * @property {string} mode
 * @property {Units} provisioned
 * @property {Units} maximum of the on-demand mode
 * @property {(Units & {name: string})[]} indexes what the global indexes get when the table becomes provisioned
 */

const MODES = { PAY_PER_REQUEST: 'On-demand', PROVISIONED: 'Provisioned' };
const NO_UNITS = { reads: '', writes: '' };
const DEFAULT_UNITS = { reads: '100', writes: '100' };
/** Removes a maximum. */
const NO_MAXIMUM = -1;
const SETTLE_MILLIS_MAX = 120_000;
const SETTLE_PAUSE_MILLIS = 200;

/** @param {Table} table */
export const isSettled = (table) =>
  table.TableStatus === 'ACTIVE' &&
  [...(table.GlobalSecondaryIndexes ?? []), ...(table.VectorIndexes ?? [])].every(
    (index) => index.IndexStatus === 'ACTIVE',
  );

/**
 * Waits until a table takes the next change.
 * @param {string} TableName
 * @param {string} [IndexName] of a global index to wait for, too
 */
export async function whenActive(TableName, IndexName) {
  const deadline = performance.now() + SETTLE_MILLIS_MAX;
  while (performance.now() < deadline) {
    const { Table } = await call('DescribeTable', { TableName });
    const index = Table.GlobalSecondaryIndexes?.find((each) => each.IndexName === IndexName);
    if (Table.TableStatus === 'ACTIVE' && index?.IndexStatus !== 'UPDATING') {
      return Table;
    }
    await pause(SETTLE_PAUSE_MILLIS);
  }
  throw new Error(`The table is not active after ${SETTLE_MILLIS_MAX / 1000} s. Try again when it is.`);
}

/** @param {Subject} subject @param {object} members of the table, or of its index */
export const updateTable = ({ table: { TableName }, index }, members) =>
  call('UpdateTable', {
    TableName,
    ...(index ? { GlobalSecondaryIndexUpdates: [{ Update: { IndexName: index.IndexName, ...members } }] } : members),
  });

/** @param {number} [reads] @param {number} [writes] @returns {Units} */
const unitsOf = (reads = 0, writes = 0) => ({
  reads: reads > 0 ? String(reads) : '',
  writes: writes > 0 ? String(writes) : '',
});

/** @param {string} units */
const numberIn = (units) => (units ? Number(units) : undefined);

/** @param {Units} units @param {string} [otherwise] */
const unitsText = ({ reads, writes }, otherwise = 'no') =>
  `${reads ? count(Number(reads)) : otherwise} read, ${writes ? count(Number(writes)) : otherwise} write`;

/** @param {Units} units */
const provisionedMembers = ({ reads, writes }) => ({
  ProvisionedThroughput: { ReadCapacityUnits: Number(reads), WriteCapacityUnits: Number(writes) },
});

/** @param {Capacity} capacity @param {number} [absent] stands for a maximum that is not given */
export function throughputMembers({ mode, provisioned, maximum: { reads, writes } }, absent) {
  if (mode === 'PROVISIONED') {
    return provisionedMembers(provisioned);
  }
  const limits = { MaxReadRequestUnits: numberIn(reads) ?? absent, MaxWriteRequestUnits: numberIn(writes) ?? absent };
  return reads || writes || absent ? { OnDemandThroughput: limits } : {};
}

/** @param {Units} units @param {(units: Units) => void} onChange */
function provisionedFields(units, onChange) {
  const { number } = formOf(units, onChange);
  return fields(
    number('Read capacity units', 'reads', { required: true }),
    number('Write capacity units', 'writes', { required: true }),
  );
}

/** @param {Capacity} capacity @param {(capacity: Capacity) => void} onChange */
export function throughputFields(capacity, onChange) {
  const { set } = formOf(capacity, onChange);
  const { number } = formOf(capacity.maximum, set('maximum'));
  return capacity.mode === 'PROVISIONED'
    ? provisionedFields(capacity.provisioned, set('provisioned'))
    : fields(
        number('Maximum read request units', 'reads', { placeholder: 'No maximum' }),
        number('Maximum write request units', 'writes', { placeholder: 'No maximum' }),
      );
}

/** @param {Subject} subject @returns {Capacity} */
export function capacityOf({ table, index }) {
  const { ProvisionedThroughput: units, OnDemandThroughput: limits } = index ?? table;
  const mode = table.BillingModeSummary?.BillingMode ?? 'PROVISIONED';
  const isProvisioned = mode === 'PROVISIONED';
  const indexes = index || isProvisioned ? [] : (table.GlobalSecondaryIndexes ?? []);
  return {
    mode,
    provisioned: isProvisioned ? unitsOf(units?.ReadCapacityUnits, units?.WriteCapacityUnits) : DEFAULT_UNITS,
    maximum: unitsOf(limits?.MaxReadRequestUnits, limits?.MaxWriteRequestUnits),
    indexes: indexes.map(({ IndexName }) => ({ name: IndexName, ...DEFAULT_UNITS })),
  };
}

/** @type {Setting<Capacity>} */
export const CAPACITY = {
  title: 'Capacity',
  initial: { mode: 'PAY_PER_REQUEST', provisioned: DEFAULT_UNITS, maximum: NO_UNITS, indexes: [] },
  read: capacityOf,
  summary: ({ mode, provisioned, maximum }) =>
    mode === 'PROVISIONED'
      ? `Provisioned: ${unitsText(provisioned)}`
      : `On-demand${maximum.reads || maximum.writes ? `, maximum: ${unitsText(maximum, 'unlimited')}` : ''}`,
  fields: (capacity, onChange, subject) => [
    !subject?.index && formOf(capacity, onChange).select('Capacity mode', 'mode', MODES),
    throughputFields(capacity, onChange),
    capacity.mode === 'PROVISIONED' &&
      eachOf(
        capacity.indexes,
        (indexes) => onChange({ ...capacity, indexes }),
        (index, change) =>
          html`<fieldset><legend>Index ${index.name}</legend>${provisionedFields(index, (units) => change({ ...index, ...units }))}</fieldset>`,
      ),
    hint('Capacity is enforced only where throttling is on.'),
  ],
  members: (capacity) => ({ BillingMode: capacity.mode, ...throughputMembers(capacity) }),
  async write(subject, capacity) {
    const present = capacityOf(subject);
    if (subject.index || capacity.mode === present.mode) {
      // The API refuses units that it has already.
      const [wanted, had] = [capacity, present].map((each) => throughputMembers(each, NO_MAXIMUM));
      return JSON.stringify(wanted) === JSON.stringify(had) || updateTable(subject, wanted);
    }
    const indexes = capacity.mode === 'PROVISIONED' ? capacity.indexes : [];
    const updates = indexes.map((index) => ({ Update: { IndexName: index.name, ...provisionedMembers(index) } }));
    return updateTable(subject, {
      BillingMode: capacity.mode,
      ...throughputMembers(capacity),
      GlobalSecondaryIndexUpdates: updates.length > 0 ? updates : undefined,
    });
  },
};

/** @param {Units} units */
export const warmMembers = ({ reads, writes }) =>
  reads || writes
    ? { WarmThroughput: { ReadUnitsPerSecond: numberIn(reads), WriteUnitsPerSecond: numberIn(writes) } }
    : {};

/** @type {Setting<Units>} */
export const WARM_THROUGHPUT = {
  title: 'Warm throughput',
  initial: NO_UNITS,
  read({ table, index }) {
    const warm = (index ?? table).WarmThroughput;
    return unitsOf(warm?.ReadUnitsPerSecond, warm?.WriteUnitsPerSecond);
  },
  summary: (units) => (units.reads || units.writes ? `${unitsText(units, 'default')} units per second` : 'Default'),
  fields(units, onChange, subject) {
    const { number } = formOf(units, onChange);
    const attributes = { required: subject !== undefined, placeholder: 'Default' };
    return [
      fields(
        number('Warm read units per second', 'reads', attributes),
        number('Warm write units per second', 'writes', attributes),
      ),
      hint('Warm throughput can be increased, but not decreased.'),
    ];
  },
  members: warmMembers,
  write: (subject, { reads, writes }, opened) =>
    updateTable(
      subject,
      warmMembers({ reads: reads === opened.reads ? '' : reads, writes: writes === opened.writes ? '' : writes }),
    ),
};
