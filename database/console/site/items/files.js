// Files in and out. The server converts them, with the readers and writers of `stator import` and `stator export`.
import { call, post } from '../api/client.js';
import { patiently } from './batches.js';
import { requestOf } from './search.js';
import { keyNames } from './values.js';

/** @import {Control, WriteRequest} from './batches.js' */
/** @typedef {{Count: number, First: string[]}} Messages */

const MIB = 1 << 20;
export const CONVERTED_MIB_MAX = 10;
export const EXPORTED_MIB_MAX = 200;

/** @param {string} conversion @param {Table} table @param {object} options @param {BlobPart[]} content */
async function convert(conversion, table, options, content) {
  const KeyTypes = Object.fromEntries(
    table.AttributeDefinitions.map((each) => [each.AttributeName, each.AttributeType]),
  );
  const line = JSON.stringify({ Table: table.TableName, Keys: keyNames(table.KeySchema), KeyTypes, ...options });
  const body = new Uint8Array(await new Blob([line, '\n', ...content]).arrayBuffer());
  return post(`/console/${conversion}`, { 'content-type': 'application/json' }, body);
}

/**
 * Returns the bytes of a file, decompressed if it is gzip.
 * @param {File} file
 */
async function contentOf(file) {
  const [first, second] = new Uint8Array(await file.slice(0, 2).arrayBuffer());
  const stream =
    first === 0x1f && second === 0x8b ? file.stream().pipeThrough(new DecompressionStream('gzip')) : file.stream();
  const reader = stream.getReader();
  const read = () => reader.read().catch(() => Promise.reject(new Error(`${file.name} is damaged or cannot be read.`)));
  const chunks = [];
  let size = 0;
  for (let chunk = await read(); !chunk.done; chunk = await read()) {
    size += chunk.value.length;
    if (size > CONVERTED_MIB_MAX * MIB) {
      throw new Error(`${file.name} holds more than ${CONVERTED_MIB_MAX} MiB. Use stator import for it.`);
    }
    chunks.push(chunk.value);
  }
  return chunks;
}

/** @param {WriteRequest} request */
export const itemOf = (request) => request.PutRequest?.Item ?? request.DeleteRequest?.Key ?? {};

/**
 * Reads a file and writes nothing. Of several rows with one key, the last stays.
 * @param {Table} table
 * @param {File} file
 * @param {object} options
 */
export async function readFile(table, file, options) {
  const response = await convert('read-file', table, { File: file.name, ...options }, await contentOf(file));
  /** @type {{Requests: WriteRequest[], Notes: Messages, BadRows: Messages}} */
  const { Requests, Notes, BadRows } = await response.json();
  const keys = keyNames(table.KeySchema);
  const byKey = new Map(
    Requests.map((request) => [JSON.stringify(keys.map((name) => itemOf(request)[name])), request]),
  );
  return { requests: [...byKey.values()], replaced: Requests.length - byKey.size, notes: Notes, badRows: BadRows };
}

/** @param {Table} table @param {import('./search.js').Search} search @param {'jsonl' | 'csv'} format @param {Control} control */
export async function exportItems(table, search, format, { signal, onProgress }) {
  const mibMax = format === 'csv' ? CONVERTED_MIB_MAX : EXPORTED_MIB_MAX;
  /** @type {Blob[]} */
  const pages = [];
  let items = 0;
  /** @type {Item | undefined} */
  let start;
  do {
    const request = { ...requestOf(table, search), ExclusiveStartKey: start };
    const { Items = [], LastEvaluatedKey } = (await patiently(() => call(search.operation, request), signal)) ?? {};
    pages.push(new Blob(Items.map((Item) => `${JSON.stringify({ Item })}\n`)));
    if (signal.aborted) {
      throw new Error('The export was stopped. No file was saved.');
    }
    if (pages.reduce((size, page) => size + page.size, 0) > mibMax * MIB) {
      throw new Error(`The items are more than ${mibMax} MiB as JSON. No file was saved: use stator export.`);
    }
    onProgress((items += Items.length));
    start = LastEvaluatedKey;
  } while (start);
  return {
    items,
    content: format === 'csv' ? await (await convert('write-csv', table, {}, pages)).blob() : new Blob(pages),
  };
}
