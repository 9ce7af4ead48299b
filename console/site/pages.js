// The pages. Each is loaded when it is first opened.

/** @typedef {{path: string[]}} PageProps The parts of the address after the page's own. */
/** @typedef {{name: string, title: string, load: () => Promise<{default: import('preact').FunctionComponent<PageProps>}>}} Page */

/** @type {Page[]} */
export const DATA_PAGES = [
  { name: 'tables', title: 'Tables', load: () => import('./data/tables.js') },
  { name: 'partiql', title: 'PartiQL', load: () => import('./data/partiql.js') },
];

/** @type {Page[]} */
export const CLUSTER_PAGES = [];
