// The backups and the point-in-time recovery of a table.
import { h } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../api/client.js';
import { counted, time } from '../ui/format.js';
import { useLoad } from '../ui/hooks.js';
import { button, card, empty, facts, field, input, shown } from '../ui/parts.js';
import { BackupList, NameDialog, openTable } from './backups.js';
import { useSettingsDialog } from './edit-settings.js';
import { describeRecovery, RECOVERY } from './settings.js';

/** @param {{table: string, onClose: () => void}} props */
function Restore({ table, onClose }) {
  const [moment, setMoment] = useState('');
  const when = moment ? { RestoreDateTime: new Date(moment).getTime() / 1000 } : { UseLatestRestorableTime: true };
  return h(NameDialog, {
    title: `Restore ${table}`,
    label: 'Name of the new table',
    verb: 'Restore',
    suggested: `${table}-restored`,
    more: field(
      'Date and time in your time zone (empty for the latest)',
      input(moment, setMoment, { type: 'datetime-local', step: 1 }),
    ),
    act: (name, left) =>
      call('RestoreTableToPointInTime', { SourceTableName: table, TargetTableName: name, ...when }).then(
        openTable(name, left),
      ),
    onClose,
  });
}

/** @param {import('./table.js').TabProps} props */
export default function RecoveryTab({ table }) {
  const { TableName } = table;
  const recovery = useLoad(() => describeRecovery(table), [], 3_000);
  const [restores, setRestores] = useState(false);
  const editor = useSettingsDialog(recovery.reload);
  const isOn = recovery.value?.PointInTimeRecoveryStatus === 'ENABLED';
  const state = shown(recovery, (value) =>
    isOn
      ? facts([
          ['Recovery period', counted(value.RecoveryPeriodInDays ?? 0, 'day')],
          ['Earliest restore point', time(value.EarliestRestorableDateTime)],
          ['Latest restore point', time(value.LatestRestorableDateTime)],
        ])
      : empty('Point-in-time recovery is off. While it is on, you can restore the table to any second.'),
  );
  return [
    card('Point-in-time recovery', state, [
      button('Edit', () => editor.edit({ table }, [RECOVERY])),
      isOn && button('Restore to a point in time', () => setRestores(true)),
    ]),
    h(BackupList, { table: TableName }),
    editor.view,
    restores && h(Restore, { table: TableName, onClose: () => setRestores(false) }),
  ];
}
