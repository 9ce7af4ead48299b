// Writes and deletes many items.
import { call, isError } from '../api/client.js';
import { counted } from '../ui/format.js';
import { pause } from '../ui/hooks.js';
import { keyNames } from './values.js';

/** @typedef {{PutRequest?: {Item: Item}, DeleteRequest?: {Key: Item}}} WriteRequest */
/** @typedef {{signal: AbortSignal, onProgress: (items: number) => void}} Control */

const BATCH_ITEMS = 25;
const BATCHES_AT_ONCE = 4;
const TRIES_MAX = 12;
const UNPROCESSED_TRIES_MAX = 7;
const KEYS_PER_SCAN = 1_000;
const PASSING_ERRORS = [
  'ProvisionedThroughputExceededException',
  'ThrottlingException',
  'RequestLimitExceeded',
  'ServiceUnavailable',
  'ServiceUnavailableException',
  'InternalServerError',
];

/** @param {number} tries @param {AbortSignal} signal */
const backOff = (tries, signal) => pause(Math.min(3_000, 50 * 2 ** tries), signal);

/**
 * Retries a call that was throttled or found the cluster busy. Returns nothing if it is stopped before a retry.
 * @template T
 * @param {() => Promise<T>} attempt
 * @param {AbortSignal} signal
 */
export async function patiently(attempt, signal) {
  for (let tries = 1; ; tries++) {
    try {
      return await attempt();
    } catch (error) {
      if (tries === TRIES_MAX || !PASSING_ERRORS.some((type) => isError(error, type))) {
        throw error;
      }
      await backOff(tries, signal);
      if (signal.aborted) {
        return undefined;
      }
    }
  }
}

/**
 * Returns how many requests were carried out: all of them, unless it was stopped.
 * @param {Table} table
 * @param {WriteRequest[]} requests
 * @param {Control} control
 */
export async function writeAll({ TableName }, requests, { signal, onProgress }) {
  let next = 0;
  let written = 0;
  const lane = async () => {
    while (next < requests.length && !signal.aborted) {
      /** @type {object[]} */
      let open = requests.slice(next, (next += BATCH_ITEMS));
      let triesInVain = 0;
      while (open.length > 0 && !signal.aborted) {
        const answer = await patiently(() => call('BatchWriteItem', { RequestItems: { [TableName]: open } }), signal);
        if (!answer) {
          return;
        }
        const left = Object.values(answer.UnprocessedItems ?? {}).flat();
        onProgress((written += open.length - left.length));
        triesInVain = left.length < open.length ? 0 : triesInVain + 1;
        if (triesInVain === UNPROCESSED_TRIES_MAX) {
          throw new Error(
            `The server left ${counted(left.length, 'item')} unprocessed ${triesInVain} times in a row. Check the table's capacity.`,
          );
        }
        open = left;
        await (left.length > 0 && backOff(triesInVain, signal));
      }
    }
  };
  // After a failure the other lanes take no further batch, so that the count of written items is final.
  const lanes = Array.from({ length: BATCHES_AT_ONCE }, () => lane().finally(() => (next = requests.length)));
  await Promise.allSettled(lanes);
  await Promise.all(lanes);
  return written;
}

/** @param {Table} table @param {Item[]} keys @param {Control} control */
export const deleteAll = (table, keys, control) =>
  writeAll(
    table,
    keys.map((Key) => ({ DeleteRequest: { Key } })),
    control,
  );

/**
 * Deletes what one Scan finds, and then looks whether anything is left.
 * @param {Table} table
 * @param {Control} control
 */
export async function emptyTable(table, { signal, onProgress }) {
  const names = Object.fromEntries(keyNames(table.KeySchema).map((name, i) => [`#key${i}`, name]));
  const scan = (/** @type {number} */ Limit, /** @type {Item | undefined} */ ExclusiveStartKey) =>
    patiently(
      () =>
        call('Scan', {
          TableName: table.TableName,
          ConsistentRead: true,
          ProjectionExpression: Object.keys(names).join(', '),
          ExpressionAttributeNames: names,
          Limit,
          ExclusiveStartKey,
        }),
      signal,
    );
  let deleted = 0;
  /** @type {Item | undefined} */
  let start;
  do {
    const { Items = [], LastEvaluatedKey } = (await scan(KEYS_PER_SCAN, start)) ?? {};
    const before = deleted;
    deleted += await deleteAll(table, Items, { signal, onProgress: (items) => onProgress(before + items) });
    start = LastEvaluatedKey;
  } while (start && !signal.aborted);
  start = undefined;
  do {
    const page = await scan(1, start);
    if (!page || page.Items?.length) {
      return { deleted, isEmpty: false };
    }
    start = page.LastEvaluatedKey;
  } while (start);
  return { deleted, isEmpty: true };
}
