// The backups and the point-in-time recovery of a table.
import { h } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../api/client.js';
import { dialog } from '../ui/dialog.js';
import { counted, time } from '../ui/format.js';
import { useAction, useLoad } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { button, card, empty, facts, failure, field, input, shown } from '../ui/parts.js';
import { BackupList, NameDialog, openTable } from './backups.js';

/** @param {{table: string, onClose: () => void}} props */
function Restore({ table, onClose }) {
  const [moment, setMoment] = useState('');
  const when = moment ? { RestoreDateTime: new Date(moment).getTime() / 1000 } : { UseLatestRestorableTime: true };
  return h(NameDialog, {
    title: `Restore ${table}`,
    label: 'New table',
    verb: 'Restore',
    suggested: `${table}-restored`,
    more: field('Local time; empty for the latest', input(moment, setMoment, { type: 'datetime-local', step: 1 })),
    act: (name) =>
      call('RestoreTableToPointInTime', { SourceTableName: table, TargetTableName: name, ...when }).then(
        openTable(name),
      ),
    onClose,
  });
}

/** @param {import('./table.js').TabProps} props */
export default function RecoveryTab({ table: { TableName } }) {
  const describe = async () =>
    (await call('DescribeContinuousBackups', { TableName })).ContinuousBackupsDescription
      .PointInTimeRecoveryDescription;
  const recovery = useLoad(describe, [], 3_000);
  const [asked, setAsked] = useState(/** @type {View} */ (undefined));
  const action = useAction();
  const onClose = () => setAsked(undefined);
  const turn = (/** @type {boolean} */ PointInTimeRecoveryEnabled) =>
    call('UpdateContinuousBackups', {
      TableName,
      PointInTimeRecoverySpecification: { PointInTimeRecoveryEnabled },
    }).then(recovery.reload);
  const content = html`<p>The table can then no longer be restored to an earlier time. Its backups stay.</p>`;
  const turnOff = () =>
    setAsked(
      dialog({
        title: 'Turn recovery off',
        content,
        verb: 'Turn off',
        act: () => turn(false),
        isDangerous: true,
        onClose,
      }),
    );
  const isOn = recovery.value?.PointInTimeRecoveryStatus === 'ENABLED';
  const state = shown(recovery, (value) =>
    isOn
      ? facts([
          ['Earliest time', time(value.EarliestRestorableDateTime)],
          ['Latest time', time(value.LatestRestorableDateTime)],
          ['Kept for', counted(value.RecoveryPeriodInDays ?? 0, 'day')],
        ])
      : empty('It is off. While it is on, the table can be restored to any second.'),
  );
  const actions = isOn
    ? [
        button('Turn off…', turnOff),
        button('Restore to a time…', () => setAsked(h(Restore, { table: TableName, onClose }))),
      ]
    : recovery.value && button('Turn on', () => action.run(() => turn(true)));
  return [
    h(BackupList, { table: TableName }),
    card('Point-in-time recovery', [failure(action.error), state], actions),
    asked,
  ];
}
