// Import and export of a file.
import { h } from 'preact';
import { useState } from 'preact/hooks';
import { ApiError } from '../api/client.js';
import { writeAll } from '../items/batches.js';
import { Export } from '../items/export.js';
import { CONVERTED_MIB_MAX, itemOf, readFile } from '../items/files.js';
import { itemGrid } from '../items/item-grid.js';
import { useProgress } from '../items/progress.js';
import { FULL_SCAN } from '../items/search.js';
import { keyNames } from '../items/values.js';
import { count, counted, visible } from '../ui/format.js';
import { useLoad } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { button, card, checkbox, field, notice, select, shown } from '../ui/parts.js';

/** @import {Messages} from '../items/files.js' */

const PREVIEW_ITEMS = 5;
/** @type {[string, string][]} */
const ENCODINGS = ['', 'windows-1252', 'windows-1250', 'windows-1251', 'Shift_JIS', 'GB18030'].map((name) => [
  name,
  name || 'Unicode',
]);

/** @param {string} text such as `price:N,zip:S` */
const parseTypes = (text) =>
  Object.fromEntries(
    text
      .split(',')
      .filter((entry) => entry.trim())
      .map((entry) => {
        const parts = /^(.+):(S|N|B|BOOL|SS|NS|BS|L|M|ANY)$/.exec(entry.trim());
        if (!parts) {
          throw new Error(`"${entry.trim()}" is not a name with a type, such as price:N.`);
        }
        return parts.slice(1);
      }),
  );

/**
 * The server's advice names the flags of `stator import`. This form has fields for three of them.
 * @param {string} advice
 */
const forThisForm = (advice) =>
  advice
    .replace('; --types ', '; the attribute type ')
    .replace('--decimal-comma', '"Decimal comma"')
    .replace('give --encoding=', 'choose the encoding ')
    .replace('see --encoding', 'choose another encoding');

/** @param {Messages} messages @param {string} title @param {import('../ui/parts.js').Tone} tone */
const messageList = ({ Count, First }, title, tone) =>
  Count > 0 &&
  html`<div class="notice messages ${tone}" tabindex="0">
    <strong>${title}</strong>${First.map((message) => html`<div>${visible(forThisForm(message), 600)}</div>`)}
    ${Count > First.length && `and ${count(Count - First.length)} more`}
  </div>`;

/** @param {{table: Table}} props */
function Import({ table }) {
  const [chosen, setChosen] = useState(/** @type {{file?: File, number: number}} */ ({ number: 0 }));
  const [types, setTypes] = useState('');
  const [Encoding, setEncoding] = useState('');
  const [DecimalComma, setDecimalComma] = useState(false);
  const transfer = useProgress('import', 'written');
  const { file } = chosen;
  const read = useLoad(
    async () =>
      file &&
      readFile(table, file, { Types: parseTypes(types), Encoding, DecimalComma }).catch((error) =>
        Promise.reject(error instanceof ApiError ? new ApiError(error.type, forThisForm(error.message)) : error),
      ),
    [chosen.number, types, Encoding, DecimalComma],
  );
  const choose = (/** @type {{target: HTMLInputElement}} */ event) => (
    transfer.clear(),
    setChosen({ file: event.target.files?.[0], number: chosen.number + 1 })
  );
  const preview = (/** @type {Awaited<ReturnType<typeof readFile>> | undefined} */ content) => {
    if (!content) {
      return undefined;
    }
    const { requests, replaced, notes, badRows } = content;
    const deletions = requests.filter((request) => request.DeleteRequest).length;
    const write = () =>
      transfer.start(async (control) => {
        const written = await writeAll(table, requests, control);
        return notice(
          `Imported ${count(written)} of ${counted(requests.length, 'item')}.`,
          written === requests.length ? 'good' : 'warn',
        );
      }, requests.length);
    return html`${messageList(notes, 'How the file was read', 'plain')}
      ${messageList(badRows, `${counted(badRows.Count, 'bad row')} will be skipped`, 'warn')}
      ${replaced > 0 && notice(`Later rows with the same key replace ${counted(replaced, 'row')}.`, 'warn')}
      ${deletions > 0 && notice(`The file deletes ${counted(deletions, 'item')}.`, 'warn')}
      <div class="card">${itemGrid(requests.slice(0, PREVIEW_ITEMS).map(itemOf), keyNames(table.KeySchema), undefined, 'The file has no items.')}</div>
      <div class="row">
        ${button(`Import ${counted(requests.length, 'item')}`, write, { kind: 'primary', disabled: transfer.busy || requests.length === 0 })}
        <span class="muted">They replace stored items with the same keys.</span>
      </div>`;
  };
  // The file is read again when the field is left, not for each letter.
  const typesField = html`<input placeholder="price:N,zip:S" onChange=${(/** @type {{target: HTMLInputElement}} */ event) => setTypes(event.target.value)} />`;
  return html`<div class="padded">
    <p class="muted">CSV, TSV, JSON, JSON Lines or Ion of up to ${CONVERTED_MIB_MAX} MiB, read as <code>stator import</code> reads it. You see the items before anything is written.</p>
    <div class="fields">
      ${field('File', html`<input type="file" disabled=${transfer.busy} onChange=${choose} />`)} ${field('Attribute types (optional)', typesField)}
      ${field('Encoding', select(Encoding, setEncoding, ENCODINGS))}
      ${checkbox('Decimal comma', DecimalComma, setDecimalComma)}
    </div>
    ${file && shown(read, preview)} ${transfer.view}
  </div>`;
}

/** @param {import('./table.js').TabProps} props */
export default function Transfer({ table }) {
  return [
    card('Import a file', h(Import, { table })),
    card('Export the table', h(Export, { table, search: FULL_SCAN })),
  ];
}
