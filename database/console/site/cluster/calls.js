import { useState } from 'preact/hooks';
import { callAsOperator, isError } from '../api/client.js';
import { count, counted } from '../ui/format.js';
import { useLoad } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { button, notice } from '../ui/parts.js';

export const REFRESH_MILLIS = 5_000;
/** For what asks every node about every partition. */
const SLOW_REFRESH_MILLIS = 30_000;
const EARLY_MILLIS = 300;
/** A listing of more pages is read to its end only on request, and is not refreshed. */
const PAGES_MAX = 20;
const ROWS_MAX = 20_000;

/**
 * Asks again and again while a page is open.
 * @template {keyof OperatorCallAnswers} K
 * @param {K} operation
 */
export const useAnswer = (operation, request = {}, everyMillis = REFRESH_MILLIS) =>
  useLoad((signal) => callAsOperator(operation, request, signal), [operation, request], everyMillis);

/**
 * Reads a listing of partitions, and keeps its first page and the foremost rows. `extent` tells the user what is missing.
 * @template {'ListGroups' | 'ListPartitions' | 'ListScrubs'} K
 * @template R, S
 * @param {K} operation
 * @param {object} how
 * @param {(page: OperatorCallAnswers[K]) => R[]} how.rowsOf
 * @param {(row: R) => boolean} [how.keeps]
 * @param {(a: R, b: R) => number} how.order
 * @param {(rows: R[], before?: S) => S} [how.sum] also gets the rows that are not kept
 * @param {{Table?: string, Account?: string}} [how.only] an older cluster ignores it, so a table is sought on all pages
 */
export function useListing(operation, { rowsOf, keeps = () => true, order, sum, only = {} }) {
  const [fullReads, setFullReads] = useState(0);
  const [isLong, setLong] = useState(false);
  /** @typedef {{first: OperatorCallAnswers[K], rows: R[], read: number, kept: number, sums?: S, next?: string}} Read */
  /** @param {AbortSignal} signal @param {(all: Read) => void} partial */
  const load = async (signal, partial) => {
    let page = await callAsOperator(operation, only, signal);
    /** @type {Read} */
    let all = { first: page, rows: [], read: 0, kept: 0 };
    for (let pages = 1; ; pages++) {
      const read = rowsOf(page);
      const kept = read.filter(keeps);
      all = {
        first: all.first,
        rows: all.rows.concat(kept).sort(order).slice(0, ROWS_MAX),
        read: all.read + read.length,
        kept: all.kept + kept.length,
        sums: sum?.(read, all.sums),
        next: page.LastGroup,
      };
      setLong(pages > PAGES_MAX);
      if (!all.next || (pages === PAGES_MAX && fullReads === 0 && !only.Table)) {
        return all;
      }
      partial(all);
      page = await callAsOperator(operation, { ...only, StartAfter: all.next }, signal);
    }
  };
  const loaded = useLoad(load, [operation, only, fullReads], isLong ? undefined : SLOW_REFRESH_MILLIS);
  const { read = 0, kept = 0, next } = loaded.value ?? {};
  const isReading = loaded.busy && loaded.isPartial;
  const readAll = isReading
    ? 'Still reading…'
    : button(next ? 'Read all' : 'Read again', () => setFullReads(fullReads + 1));
  const extent = [
    next
      ? notice(html`This covers only the first ${counted(read, 'partition')}. ${readAll}`, 'warn')
      : isLong && notice(html`All ${counted(read, 'partition')} were read. This is not refreshed. ${readAll}`),
    kept > ROWS_MAX &&
      notice(`The list, its search and its sorting have only the top ${count(ROWS_MAX)} of ${count(kept)} rows.`),
  ];
  return { ...loaded, extent };
}

/** Without a quorum, lists the nodes as the asked one sees them. */
export const useNodes = () => useLoad(listNodes, [], REFRESH_MILLIS);

/** @param {AbortSignal} signal @param {(heard: OperatorCallAnswers['ListNodes']) => void} partial */
async function listNodes(signal, partial) {
  const asHeard = () => callAsOperator('ListNodes', { WithoutControlPlane: true }, signal);
  // The control plane is waited for 5 s. Where only one zone answers, the outcome is known before that.
  const showEarly = (/** @type {OperatorCallAnswers['ListNodes']} */ heard) =>
    new Set(heard.Nodes.filter((node) => node.Answers).map((node) => node.Zone)).size === 1 &&
    isWaiting &&
    partial(heard);
  let isWaiting = true;
  const timer = setTimeout(() => asHeard().then(showEarly, () => {}), EARLY_MILLIS);
  try {
    return await callAsOperator('ListNodes', { WithBuilds: true }, signal);
  } catch (error) {
    if (isError(error, 'NoAnswer')) {
      throw error;
    }
    return await asHeard();
  } finally {
    isWaiting = false;
    clearTimeout(timer);
  }
}

/** @param {{Table: string, Index?: string}} owner the table of the cluster's own metadata has no name */
export const ownerName = ({ Table, Index }) => (Index ? `${Table} / ${Index}` : Table || '(metadata)');

/** @param {string} name @param {View} [label] */
export const nodeLink = (name, label = name) => html`<a href="#/nodes/${name}">${label}</a>`;

/**
 * Names the nodes whose part an answer lacks.
 * @param {AskedNode[]} nodes
 */
export function missingNodes(nodes) {
  /** @type {(answer: string, why: string) => View} */
  const named = (answer, why) => {
    const links = nodes.filter((node) => node.Answer === answer).map((node, i) => [i > 0 && ', ', nodeLink(node.Name)]);
    return links.length > 0 && notice(html`This page lacks the data of nodes that are ${why}: ${links}.`, 'warn');
  };
  return [named('NO_ANSWER', 'down or unreachable'), named('OLDER', 'too old to report it')];
}

/**
 * The one process of `stator start` reports under the name "embedded".
 * @param {string} name
 */
export const processName = (name) => (name === 'embedded' ? 'This server' : name);
