// The regions in which a table has replicas.
import { h } from 'preact';
import { useState } from 'preact/hooks';
import { call, region, regions } from '../api/client.js';
import { dialog } from '../ui/dialog.js';
import { hint } from '../ui/form.js';
import { grid } from '../ui/grid.js';
import { html } from '../ui/html.js';
import { button, card, field, input, manualLink, select, status } from '../ui/parts.js';
import { ConfirmByName } from './confirm.js';

/** @import {TabProps} from './table.js' */

/** Only a server that runs several regions tells their names. */
const knowsRegions = () => regions().length > 1;

/** @param {Table} table */
const otherRegions = (table) =>
  regions().filter((name) => name !== region() && !table.Replicas?.some((replica) => replica.RegionName === name));

/** @param {TabProps} props @param {'Create' | 'Delete'} kind @param {string} RegionName */
const update = ({ table, onChange }, kind, RegionName) =>
  call('UpdateTable', { TableName: table.TableName, ReplicaUpdates: [{ [kind]: { RegionName } }] }).then(onChange);

/** @param {TabProps & {onClose: () => void}} props */
function AddReplica(props) {
  const options = otherRegions(props.table).map((name) => /** @type {[string, string]} */ ([name, name]));
  const [name, setName] = useState(options[0]?.[0] ?? '');
  return dialog({
    title: 'Add replica',
    content: [
      field('Region', knowsRegions() ? select(name, setName, options) : input(name, setName, { required: true })),
      hint('The table keeps serving while its items are copied. Its stream is turned on, if it is off.'),
      !knowsRegions() && hint(html`The operator must ${manualLink('operate/regions', 'link the region')} first.`),
    ],
    verb: 'Add replica',
    act: () => update(props, 'Create', name.trim()),
    onClose: props.onClose,
  });
}

/** @param {TabProps} props */
export default function Replicas(props) {
  const { table } = props;
  const [asked, setAsked] = useState(/** @type {View} */ (undefined));
  const onClose = () => setAsked(undefined);
  const remove = (/** @type {string} */ name) => {
    const warning = html`This deletes the table <strong>${table.TableName}</strong> in <strong>${name}</strong>, with all its items and indexes. The other regions keep theirs.`;
    const act = () => update(props, 'Delete', name);
    setAsked(h(ConfirmByName, { verb: 'Delete replica', name, warning, act, onClose }));
  };
  /** @type {import('../ui/grid.js').Column<TableReplica>[]} */
  const columns = [
    { title: 'Region', cell: (replica) => replica.RegionName },
    { title: 'Status', cell: (replica) => status(replica.ReplicaStatus) },
    {
      title: 'Actions',
      kind: 'actions',
      cell: ({ RegionName, ReplicaStatus }) =>
        ReplicaStatus !== 'DELETING' && button('Delete', () => remove(RegionName), { kind: 'link' }),
    },
  ];
  return [
    card(
      'Replicas in other regions',
      grid(columns, table.Replicas ?? [], 'The table has none. A replica makes it a global table.', {
        isStacked: true,
      }),
      button('Add replica', () => setAsked(h(AddReplica, { ...props, onClose })), {
        kind: 'primary',
        disabled: knowsRegions() && otherRegions(table).length === 0,
      }),
    ),
    asked,
  ];
}
