// The settings of a table, and what empties and deletes it.
import { h } from 'preact';
import { useEffect } from 'preact/hooks';
import { go } from '../ui/address.js';
import { time } from '../ui/format.js';
import { useLoad } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { button, card, facts, shown } from '../ui/parts.js';
import { useSettingsDialog } from './edit-settings.js';
import { keySummary } from './keys.js';
import { useRemoval } from './removal.js';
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
  const isProtected = table.DeletionProtectionEnabled;
  const removal = useRemoval(onChange);
  const askToDelete = () => removal.askToDelete(table, (left) => left.aborted || go('#/tables'));
  return html`<div class="padded">
    <div class="removal">
      <p>Delete all items. The settings and indexes stay, and a stream records each deletion.</p>
      ${button('Empty table', () => removal.askToEmpty(table), { disabled: removal.busy })}
    </div>
    <div class="removal">
      <p>${isProtected ? 'To delete the table, turn off deletion protection first.' : 'Delete the table with its items and indexes. Its backups stay.'}</p>
      ${button('Delete table', askToDelete, { disabled: isProtected || removal.busy })}
    </div>
    ${removal.view}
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
