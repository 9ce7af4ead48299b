// Empties and deletes tables, after a confirmation.
import { h } from 'preact';
import { useState } from 'preact/hooks';
import { call, resetAccount } from '../api/client.js';
import { emptyTable } from '../items/batches.js';
import { useProgress } from '../items/progress.js';
import { count, counted } from '../ui/format.js';
import { html } from '../ui/html.js';
import { notice } from '../ui/parts.js';
import { ConfirmByName } from './confirm.js';

/** @import {Control} from '../items/batches.js' */

/** @param {string[]} names @param {Control} control */
async function emptyAll(names, { signal, onProgress }) {
  let items = 0;
  let areEmpty = true;
  for (const TableName of names) {
    if (signal.aborted) {
      areEmpty = false;
      break;
    }
    const { Table } = await call('DescribeTable', { TableName });
    const before = items;
    const { deleted, isEmpty } = await emptyTable(Table, { signal, onProgress: (done) => onProgress(before + done) });
    items += deleted;
    areEmpty &&= isEmpty;
  }
  const done = names.length === 1 ? 'The table is empty.' : 'The tables are empty.';
  const why = signal.aborted ? 'You stopped it, and items remain.' : 'Items that were written meanwhile remain.';
  return notice(`Deleted ${counted(items, 'item')}. ${areEmpty ? done : why}`, areEmpty ? 'good' : 'warn');
}

/**
 * A table that cannot be deleted does not keep the others from it.
 * @param {string[]} names
 * @param {AbortSignal} left
 */
async function deleteAll(names, left) {
  /** @type {string[]} */
  const failures = [];
  let deleted = 0;
  for (const TableName of names) {
    if (!left.aborted) {
      await call('DeleteTable', { TableName }).then(
        () => deleted++,
        (error) => failures.push(`${TableName}: ${error.message}`),
      );
    }
  }
  if (deleted < names.length) {
    throw new Error(`Deleted ${count(deleted)} of ${counted(names.length, 'table')}. ${failures.join(' ')}`);
  }
}

/** @param {() => void} onChange is called when tables or items may be gone */
export function useRemoval(onChange) {
  const [asked, setAsked] = useState(/** @type {View} */ (undefined));
  const progress = useProgress('deletion', 'deleted');
  /** @type {(verb: string, name: string, warning: View, act: (left: AbortSignal) => Promise<unknown>) => void} */
  const ask = (verb, name, warning, act) => {
    progress.clear();
    setAsked(h(ConfirmByName, { verb, name, warning, act, onClose: () => setAsked(undefined) }));
  };
  /** @type {(names: string[], items?: number) => () => Promise<void>} */
  const emptying = (names, items) => async () =>
    void progress.start((control) => emptyAll(names, control).finally(onChange), items);
  const inBrowser = 'It runs for as long as this page is open.';
  return {
    busy: progress.busy,
    view: [progress.view, asked],
    /** @param {Table} table */
    askToEmpty({ TableName: name, Replicas, ItemCount }) {
      const warning = html`This deletes every item of <strong>${name}</strong>${Replicas && ' in all its regions'}. ${inBrowser}`;
      ask('Empty table', name, warning, emptying([name], ItemCount));
    },
    /** @param {Table} table @param {(left: AbortSignal) => unknown} [onDeleted] */
    askToDelete({ TableName: name, Replicas }, onDeleted = onChange) {
      const warning = html`This deletes <strong>${name}</strong> with all its items and indexes.${Replicas && ' Its replicas in other regions stay.'}`;
      ask('Delete table', name, warning, (left) =>
        call('DeleteTable', { TableName: name }).then(() => onDeleted(left)),
      );
    },
    /** @param {string[]} names */
    askToEmptyAll(names) {
      const warning = html`This deletes every item of <strong>${counted(names.length, 'table')}</strong>, in all their regions. ${inBrowser}`;
      ask('Empty all tables', 'all', warning, emptying(names));
    },
    /** @param {string[]} names */
    askToDeleteAll(names) {
      const warning = html`This deletes <strong>${counted(names.length, 'table')}</strong> with all their items and indexes.`;
      ask('Delete all tables', 'all', warning, (left) => deleteAll(names, left).finally(onChange));
    },
    askToReset() {
      const warning = html`This deletes <strong>all tables, triggers and backups</strong> of this account in all regions, even protected ones. Then it loads the seed, if the server has one.`;
      ask('Reset account', 'reset', warning, () => resetAccount().finally(onChange));
    },
  };
}
