import { callAsOperator, isError } from '../api/client.js';
import { useLoad } from '../ui/hooks.js';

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
 * Loads all pages of a listing of groups, and shows the first ones meanwhile.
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

/** Without a quorum, lists the nodes as the asked one hears them. */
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
