// The backups of an account, or of one table.
import { h } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../api/client.js';
import { go } from '../ui/address.js';
import { dialog } from '../ui/dialog.js';
import { bytes, time, visible, words } from '../ui/format.js';
import { listing } from '../ui/grid.js';
import { useLoad } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { button, card, field, heading, input, shown, status } from '../ui/parts.js';
import { NAME_RULE } from './keys.js';

/** @param {string | undefined} TableName @param {AbortSignal} signal */
async function listBackups(TableName, signal) {
  /** @type {BackupSummary[]} */
  const all = [];
  /** @type {string | undefined} */
  let after;
  do {
    const page = await call('ListBackups', {
      TableName,
      BackupType: 'ALL',
      Limit: 100,
      ExclusiveStartBackupArn: after,
    });
    all.push(...page.BackupSummaries);
    after = page.LastEvaluatedBackupArn;
  } while (after && !signal.aborted);
  return all.sort((a, b) => b.BackupCreationDateTime - a.BackupCreationDateTime);
}

/**
 * Asks for the name of a new backup or table.
 * @param {{title: string, label: string, verb: string, suggested: string, more?: View, act: (name: string, left: AbortSignal) => Promise<unknown>, onClose: () => void}} props
 */
export function NameDialog({ title, label, verb, suggested, more, act, onClose }) {
  const [name, setName] = useState(suggested);
  return dialog({
    title,
    content: [field(label, input(name, setName, NAME_RULE)), more],
    verb,
    act: (left) => act(name, left),
    onClose,
  });
}

/** @param {string} name @param {AbortSignal} left */
export const openTable = (name, left) => () => left.aborted || go(`#/tables/${name}`);

/** @param {{table?: string}} props */
export function BackupList({ table }) {
  const backups = useLoad((signal) => listBackups(table, signal), [table], 3_000);
  const [asked, setAsked] = useState(/** @type {View} */ (undefined));
  const onClose = () => setAsked(undefined);
  const create = () => {
    const act = (/** @type {string} */ BackupName) =>
      call('CreateBackup', { TableName: table, BackupName }).then(backups.reload);
    const suggested = `${table}-${time(Date.now() / 1000).slice(0, 10)}`;
    setAsked(h(NameDialog, { title: 'Create backup', label: 'Backup name', verb: 'Create', suggested, act, onClose }));
  };
  const restore = (/** @type {BackupSummary} */ { BackupArn, BackupName, TableName }) => {
    const act = (/** @type {string} */ name, /** @type {AbortSignal} */ left) =>
      call('RestoreTableFromBackup', { BackupArn, TargetTableName: name }).then(openTable(name, left));
    setAsked(
      h(NameDialog, {
        title: `Restore ${BackupName}`,
        label: 'Name of the new table',
        verb: 'Restore',
        suggested: `${TableName}-restored`,
        act,
        onClose,
      }),
    );
  };
  const remove = (/** @type {BackupSummary} */ { BackupArn, BackupName }) => {
    const content = html`<p>This deletes <strong>${BackupName}</strong>. The table stays.</p>`;
    const act = () => call('DeleteBackup', { BackupArn }).then(backups.reload);
    setAsked(dialog({ title: 'Delete backup', content, verb: 'Delete backup', act, isDangerous: true, onClose }));
  };
  /** @type {import('../ui/grid.js').Column<BackupSummary>[]} */
  const columns = [
    { title: 'Name', cell: (backup) => html`<span class="value">${backup.BackupName}</span>` },
    { title: 'Table', cell: (backup) => html`<span class="value">${backup.TableName}</span>` },
    {
      title: 'Status',
      kind: 'text',
      cell: ({ BackupStatus, StatorWarning }) => [
        status(BackupStatus),
        StatorWarning && html`<div>Warning: ${visible(StatorWarning, 1000)}</div>`,
      ],
    },
    { title: 'Type', cell: (backup) => words(backup.BackupType) },
    { title: 'Created', cell: (backup) => time(backup.BackupCreationDateTime) },
    { title: 'Estimated size', kind: 'number', cell: (backup) => bytes(backup.BackupSizeBytes) },
    {
      title: 'Actions',
      kind: 'actions',
      cell: (backup) =>
        backup.BackupStatus === 'AVAILABLE' &&
        html`<button type="button" class="link" onClick=${() => restore(backup)}>Restore</button>
          ${backup.BackupType === 'USER' && html`<button type="button" class="link" onClick=${() => remove(backup)}>Delete</button>`}`,
    },
  ];
  const filter = {
    label: 'Find a backup',
    text: (/** @type {BackupSummary} */ backup) => `${backup.BackupName} ${backup.TableName}`,
  };
  const list = shown(backups, (rows) =>
    listing({ columns, rows, filter, isStacked: true, whenEmpty: 'There are no backups.' }),
  );
  return [
    table
      ? card('On-demand backups', list, button('Create backup', create, { kind: 'primary' }))
      : html`<section class="card">${list}</section>`,
    asked,
  ];
}

export default function Backups() {
  return [
    heading(
      'Backups',
      'The backups of all tables, including deleted ones. To create one, open the Backups tab of a table.',
    ),
    h(BackupList, { table: undefined }),
  ];
}
