// One table, with its tabs.
import { h } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../api/client.js';
import { bytes, counted } from '../ui/format.js';
import { useLoad } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { empty, heading, shown, shownModule, status } from '../ui/parts.js';
import { isSettled } from './capacity.js';
import { keySummary } from './keys.js';

/** @typedef {{table: Table, onChange: () => void}} TabProps */

/** @type {{name: string, title: string, load: () => Promise<{default: import('preact').FunctionComponent<TabProps>}>}[]} */
const TABS = [
  { name: 'items', title: 'Items', load: () => import('./items.js') },
  { name: 'indexes', title: 'Indexes', load: () => import('./indexes.js') },
  { name: 'monitor', title: 'Monitor', load: () => import('../cluster/table-metrics.js') },
  { name: 'stream', title: 'Stream', load: () => import('./stream.js') },
  { name: 'triggers', title: 'Triggers', load: () => import('./triggers.js') },
  { name: 'replicas', title: 'Replicas', load: () => import('./replicas.js') },
  { name: 'files', title: 'Import and export', load: () => import('./transfer.js') },
  { name: 'backups', title: 'Backups', load: () => import('./recovery.js') },
  { name: 'details', title: 'Settings', load: () => import('./details.js') },
];

/** @param {{name: string, tab?: string}} props */
export function TablePage({ name, tab = TABS[0].name }) {
  const [isChanging, setChanging] = useState(true);
  const describe = async () => {
    const { Table } = await call('DescribeTable', { TableName: name });
    setChanging(!isSettled(Table));
    return Table;
  };
  const table = useLoad(describe, [name], isChanging ? 1_000 : 10_000);
  const current = TABS.find((each) => each.name === tab) ?? TABS[0];
  const module = useLoad(current.load, [current.name]);
  const { value } = table;
  return html`
    ${heading(
      html`<a href="#/tables">Tables</a> <span class="muted">/</span> ${name}`,
      value &&
        html`${status(value.TableStatus)} ${keySummary(value, value.KeySchema)} <span class="size">about ${counted(value.ItemCount, 'item')}, ${bytes(value.TableSizeBytes)}</span>`,
      value && html`<a class="button" href="#/partiql/${name}">PartiQL</a>`,
    )}
    <nav class="tabs" aria-label="Table">
      ${TABS.map((each) => html`<a href="#/tables/${name}/${each.name}" aria-current=${each === current ? 'page' : undefined}>${each.title}</a>`)}
    </nav>
    ${shown(table, (described) =>
      described.TableStatus === 'CREATING' && current.name !== 'details'
        ? empty('The table is being created. This page opens when it is ready.')
        : shownModule(module, (loaded) =>
            h(loaded.default, { key: current.name, table: described, onChange: table.reload }),
          ),
    )}
  `;
}
