import { callAsOperator, isError } from '../api/client.js';
import { useLoad } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { notice } from '../ui/parts.js';

export const REFRESH_MILLIS = 5_000;
/** For what asks every node about every partition. */
const SLOW_REFRESH_MILLIS = 30_000;
const EARLY_MILLIS = 300;

/**
 * Asks again and again while a page is open.
 * @template {keyof OperatorCallAnswers} K
 * @param {K} operation
 */
export const useAnswer = (operation, request = {}, everyMillis = REFRESH_MILLIS) =>
  useLoad((signal) => callAsOperator(operation, request, signal), [operation, request], everyMillis);

/**
 * Loads all pages of a listing of partitions, and shows the first ones meanwhile.
 * @template {'ListGroups' | 'ListPartitions' | 'ListScrubs'} K
 * @param {K} operation
 * @returns {import('../ui/hooks.js').Loaded<OperatorCallAnswers[K][]>}
 */
export function usePages(operation) {
  /** @param {AbortSignal} signal @param {(pages: OperatorCallAnswers[K][]) => void} partial */
  const load = async (signal, partial) => {
    /** @type {OperatorCallAnswers[K][]} */
    let pages = [];
    do {
      pages = [...pages, await callAsOperator(operation, { StartAfter: pages.at(-1)?.LastGroup }, signal)];
      partial(pages);
    } while (pages.at(-1)?.LastGroup && !signal.aborted);
    return pages;
  };
  return useLoad(load, [operation], SLOW_REFRESH_MILLIS);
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
    return await callAsOperator('ListNodes', {}, signal);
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
