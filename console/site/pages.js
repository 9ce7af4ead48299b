// The pages. Each is loaded when it is first opened.

/** @typedef {{path: string[]}} PageProps The parts of the address after the page's own. */
/** @typedef {{name: string, title: string, load: () => Promise<{default: import('preact').FunctionComponent<PageProps>}>}} Page */

/** @type {Page[]} */
export const DATA_PAGES = [
  { name: 'tables', title: 'Tables', load: () => import('./data/tables.js') },
  { name: 'partiql', title: 'PartiQL', load: () => import('./data/partiql.js') },
  { name: 'backups', title: 'Backups', load: () => import('./data/backups.js') },
];

/** @type {Page[]} */
export const CLUSTER_PAGES = [
  { name: 'overview', title: 'Overview', load: () => import('./cluster/overview.js') },
  { name: 'availability', title: 'Availability', load: () => import('./cluster/availability.js') },
  { name: 'alarms', title: 'Alarms', load: () => import('./cluster/alarms.js') },
  { name: 'nodes', title: 'Nodes', load: () => import('./cluster/nodes.js') },
  { name: 'partitions', title: 'Partitions', load: () => import('./cluster/partitions.js') },
  { name: 'capacity', title: 'Capacity', load: () => import('./cluster/capacity.js') },
  { name: 'scrub', title: 'Scrub', load: () => import('./cluster/scrub.js') },
  { name: 'archive', title: 'Archive', load: () => import('./cluster/archive.js') },
  { name: 'jobs', title: 'Jobs', load: () => import('./cluster/jobs.js') },
  { name: 'events', title: 'Events', load: () => import('./cluster/events.js') },
];
