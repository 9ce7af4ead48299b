// The pages. Each is loaded when it is first opened.

/** @typedef {{path: string[]}} PageProps The parts of the address after the page's own. */
/** @typedef {{name: string, title: string, manual: string, load: () => Promise<{default: import('preact').FunctionComponent<PageProps>}>}} Page */

/** @type {Page[]} */
export const DATA_PAGES = [
  { name: 'tables', title: 'Tables', manual: 'use/console', load: () => import('./data/tables.js') },
  { name: 'partiql', title: 'PartiQL', manual: 'use/differences', load: () => import('./data/partiql.js') },
  { name: 'backups', title: 'Backups', manual: 'protect/backups', load: () => import('./data/backups.js') },
];

/** @type {Page} Only `stator start` keeps requests. */
export const REQUESTS_PAGE = {
  name: 'requests',
  title: 'Requests',
  manual: 'use/testing#see-what-the-application-sent',
  load: () => import('./data/requests.js'),
};

/** @type {Page[]} */
export const CLUSTER_PAGES = [
  { name: 'overview', title: 'Overview', manual: 'operate/monitor', load: () => import('./cluster/overview.js') },
  {
    name: 'availability',
    title: 'Availability',
    manual: 'operate/monitor',
    load: () => import('./cluster/availability.js'),
  },
  { name: 'alarms', title: 'Alarms', manual: 'reference/alarms', load: () => import('./cluster/alarms.js') },
  {
    name: 'slow-requests',
    title: 'Slow requests',
    manual: 'operate/slow',
    load: () => import('./cluster/slow-requests.js'),
  },
  { name: 'nodes', title: 'Nodes', manual: 'operate/nodes', load: () => import('./cluster/nodes.js') },
  { name: 'partitions', title: 'Partitions', manual: 'operate/slow', load: () => import('./cluster/partitions.js') },
  { name: 'capacity', title: 'Capacity', manual: 'use/capacity', load: () => import('./cluster/capacity.js') },
  { name: 'scrub', title: 'Scrub', manual: 'operate/monitor', load: () => import('./cluster/scrub.js') },
  { name: 'archive', title: 'Archive', manual: 'protect/archive', load: () => import('./cluster/archive.js') },
  {
    name: 'global-tables',
    title: 'Global tables',
    manual: 'operate/regions',
    load: () => import('./cluster/global-tables.js'),
  },
  { name: 'jobs', title: 'Jobs', manual: 'use/import-export', load: () => import('./cluster/jobs.js') },
  { name: 'events', title: 'Events', manual: 'operate/failures', load: () => import('./cluster/events.js') },
];

/** @type {Map<string | undefined, string>} */
const MANUAL_OF_TABS = new Map([
  ['stream', 'use/streams'],
  ['triggers', 'use/triggers'],
  ['replicas', 'use/global-tables'],
  ['files', 'use/import-export'],
  ['backups', 'protect/backups'],
  ['monitor', 'use/capacity'],
]);

/**
 * Returns the page of the manual that fits an address.
 * @param {Page | undefined} page @param {string[]} path
 */
export const manualOf = (page, path) =>
  (page?.name === 'tables' && MANUAL_OF_TABS.get(path[1])) || (page?.manual ?? 'use/console');
