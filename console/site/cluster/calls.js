import { callAsOperator, isError } from '../api/client.js';
import { useLoad } from '../ui/hooks.js';

export const REFRESH_MILLIS = 5_000;
/** For what asks every node about every partition. */
const SLOW_REFRESH_MILLIS = 30_000;

/**
 * Loads all pages of a listing of groups, and shows the first ones meanwhile.
 * @template {'ListGroups' | 'ListPartitions' | 'ListScrubs'} K
 * @param {K} operation
 * @returns {import('../ui/hooks.js').Loaded<OperatorAnswers[K][]>}
 */
export function usePages(operation) {
  /** @param {AbortSignal} signal @param {(pages: OperatorAnswers[K][]) => void} partial */
  const load = async (signal, partial) => {
    /** @type {OperatorAnswers[K][]} */
    let pages = [];
    do {
      pages = [...pages, await callAsOperator(operation, { StartAfter: pages.at(-1)?.LastGroup })];
      partial(pages);
    } while (pages.at(-1)?.LastGroup && !signal.aborted);
    return pages;
  };
  return useLoad(load, [operation], SLOW_REFRESH_MILLIS);
}

/** Without a quorum, lists the nodes as the asked one hears them. */
export const listNodes = () =>
  callAsOperator('ListNodes').catch((error) => {
    if (isError(error, 'NoAnswer')) {
      throw error;
    }
    return callAsOperator('ListNodes', { WithoutControlPlane: true });
  });

/** @param {{Table: string, Index?: string}} owner the table of the cluster's own metadata has no name */
export const ownerName = ({ Table, Index }) => (Index ? `${Table} / ${Index}` : Table || '(metadata)');
