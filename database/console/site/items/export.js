// Saves all items of a Scan or a Query as a file.
import { counted } from '../ui/format.js';
import { html } from '../ui/html.js';
import { button, notice } from '../ui/parts.js';
import { CONVERTED_MIB_MAX, EXPORTED_MIB_MAX, exportItems } from './files.js';
import { useProgress } from './progress.js';
import { indexesOf } from './search.js';

/** @param {{table: Table, search: import('./search.js').Search}} props */
export function Export({ table, search }) {
  const transfer = useProgress('export', 'read');
  const projection = indexesOf(table).find((each) => each.IndexName === search.index)?.Projection.ProjectionType;
  const save = (/** @type {'jsonl' | 'csv'} */ format) => () =>
    transfer.start(async (control) => {
      const { items, content } = await exportItems(table, search, format, control);
      const link = Object.assign(document.createElement('a'), {
        href: URL.createObjectURL(content),
        download: `${table.TableName}${search.index && `.${search.index}`}.${format}`,
      });
      link.click();
      setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
      return notice(`Exported ${counted(items, 'item')} to ${link.download}.`, 'good');
    });
  return html`<div class="padded">
    <p class="muted">
      Both formats keep every type and digit. JSON Lines holds up to ${EXPORTED_MIB_MAX} MiB here, CSV ${CONVERTED_MIB_MAX} MiB.
      ${' '}<code>stator export</code> has no limit.
    </p>
    ${projection && projection !== 'ALL' && notice('This index has only some attributes of each item, and so will the file. Importing it would drop the others.', 'warn')}
    <div class="row">${button('Export JSON Lines', save('jsonl'), { disabled: transfer.busy })} ${button('Export CSV', save('csv'), { disabled: transfer.busy })}</div>
    ${transfer.view}
  </div>`;
}
