// The settings of a table, and what empties and deletes it.
import { h } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { call } from '../api/client.js';
import { emptyTable } from '../items/batches.js';
import { useProgress } from '../items/progress.js';
import { go } from '../ui/address.js';
import { counted, time } from '../ui/format.js';
import { useLoad } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { button, card, facts, notice, shown } from '../ui/parts.js';
import { ConfirmByName } from './confirm.js';
import { useSettingsDialog } from './edit-settings.js';
import { keySummary } from './keys.js';
import { SETTINGS } from './settings.js';

/** @import {TabProps} from './table.js' */

/** @param {{table: Table, setting: import('./settings.js').Setting<any>, onEdit: () => void}} props */
function SettingRow({ table, setting, onEdit }) {
  const value = useLoad(async () => setting.read({ table }), []);
  useEffect(() => (value.isPartial === undefined ? undefined : value.reload()), [table]);
  return html`<dt>${setting.title}</dt>
    <dd>${shown(value, setting.summary)}</dd>
    <dd><button type="button" class="link" aria-label="Edit ${setting.title}" onClick=${onEdit}>Edit</button></dd>`;
}

/** @param {TabProps} props */
function Removal({ table, onChange }) {
  const { TableName: name, DeletionProtectionEnabled: isProtected } = table;
  const [asked, setAsked] = useState(/** @type {View} */ (undefined));
  const progress = useProgress('deletion', 'deleted');
  const onClose = () => setAsked(undefined);
  const deleteItems = async (/** @type {import('../items/batches.js').Control} */ control) => {
    const { deleted, isEmpty } = await emptyTable(table, control).finally(onChange);
    const why = control.signal.aborted
      ? 'You stopped it, and items remain.'
      : 'Items that were written meanwhile remain.';
    return notice(
      `Deleted ${counted(deleted, 'item')}. ${isEmpty ? 'The table is empty.' : why}`,
      isEmpty ? 'good' : 'warn',
    );
  };
  const askToEmpty = () => {
    const warning = html`This deletes every item of <strong>${name}</strong>${table.Replicas && ' in all its regions'}. It runs for as long as this page is open.`;
    const act = async () => void progress.start(deleteItems, table.ItemCount);
    setAsked(h(ConfirmByName, { verb: 'Empty table', name, warning, act, onClose }));
  };
  const askToDelete = () => {
    const warning = html`This deletes <strong>${name}</strong> with all its items and indexes.${table.Replicas && ' Its replicas in other regions stay.'}`;
    const act = (/** @type {AbortSignal} */ left) =>
      call('DeleteTable', { TableName: name }).then(() => left.aborted || go('#/tables'));
    setAsked(h(ConfirmByName, { verb: 'Delete table', name, warning, act, onClose }));
  };
  return html`<div class="padded">
    <div class="removal">
      <p>Delete all items. The settings and indexes stay, and a stream records each deletion.</p>
      ${button('Empty table', askToEmpty, { disabled: progress.busy })}
    </div>
    ${progress.view}
    <div class="removal">
      <p>${isProtected ? 'To delete the table, turn off deletion protection first.' : 'Delete the table with its items and indexes. Its backups stay.'}</p>
      ${button('Delete table', askToDelete, { disabled: isProtected || progress.busy })}
    </div>
    ${asked}
  </div>`;
}

/** @param {TabProps} props */
export default function Details({ table, onChange }) {
  const editor = useSettingsDialog(onChange);
  /** @type {[string, View][]} */
  const general = [
    ['Partition key', keySummary(table, table.KeySchema, 'HASH')],
    ['Sort key', keySummary(table, table.KeySchema, 'RANGE')],
    ['Created', time(table.CreationDateTime)],
    ['Table ARN', html`<code>${table.TableArn}</code>`],
  ];
  if (table.StreamSpecification?.StreamEnabled) {
    general.push(['Latest stream ARN', html`<code>${table.LatestStreamArn}</code>`]);
  }
  const rows = SETTINGS.map((setting) =>
    h(SettingRow, { table, setting, onEdit: () => editor.edit({ table }, [setting]) }),
  );
  return [
    card('General information', facts(general)),
    card('Settings', html`<dl class="settings">${rows}</dl>`),
    card('Empty or delete', h(Removal, { table, onChange })),
    editor.view,
  ];
}
