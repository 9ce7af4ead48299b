// The cluster's pages in Chromium, on three processes. The tests build on each other: the last ones kill nodes.
import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { CLUSTER_PAGES, DATA_PAGES } from '../../site/pages.js';
import { MARKUP } from '../awkward.js';
import { api, createTable, launch, openTab, OPERATOR, press, see, signIn, TENANT, until, visit } from '../browser.js';
import { HOST, httpPort, NAMES, rpcPort, start, stop } from './nodes.js';

let browser;
let page;
let isBusy = true;

const succeeds = (call) =>
  call.then(
    () => true,
    () => false,
  );
const admin = (operation, request = {}) => api(`StatorAdmin_20261221.${operation}`, request);
const through = (name, operation, request) => api(operation, request, OPERATOR, `http://${HOST}:${httpPort(name)}`);
/** A cluster that has just started, or has lost a node, refuses some requests. */
const retried = (name, operation, request = {}) => until(() => succeeds(through(name, operation, request)));
const card = (title, tab = page) =>
  tab.locator('.card').filter({ has: tab.getByRole('heading', { name: title, exact: true }) });
const tile = (label) => page.locator('.figure').filter({ has: page.getByText(label, { exact: true }) });
const has = (locator, hasText) => locator.filter({ hasText }).first().waitFor();

/** Waits until the legend of a plot shows a latest value that matches. */
const plots = (title, line, value, tab = page) =>
  has(card(title, tab).locator('.u-series').filter({ hasText: line }).locator('.u-value'), value);

async function create(TableName, keys, more) {
  const status = () => api('DescribeTable', { TableName }).then(({ Table }) => Table.TableStatus, String);
  await until(async () => (await succeeds(createTable(TableName, keys, more))) || (await status()) === 'ACTIVE');
}

async function keepBusy() {
  const Item = { id: { S: 'popular' }, n: { S: MARKUP } };
  while (isBusy) {
    await succeeds(api('PutItem', { TableName: 'busy', Item }));
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

before(async () => {
  NAMES.forEach((name) => start(name, name === 'c' ? { featureLevel: 9 } : {}));
  await retried('a', 'ListTables');
  const provisioned = {
    BillingMode: 'PROVISIONED',
    ProvisionedThroughput: { ReadCapacityUnits: 7, WriteCapacityUnits: 1 },
  };
  await Promise.all([
    create('busy', { id: 'S', n: 'S' }),
    create('counted', { id: 'S' }),
    create('small', { id: 'S' }, provisioned),
  ]);
  await retried('a', 'UpdateContributorInsights', { TableName: 'busy', ContributorInsightsAction: 'ENABLE' });
  browser = await launch();
  page = await openTab(browser);
  await signIn(page, OPERATOR);
  await see(page, 'Nodes up');
});
afterEach(() => assert.deepEqual(page.problems.splice(0), []));
after(async () => {
  isBusy = false;
  await Promise.all([...NAMES.map((name) => stop(name)), browser?.close()]);
});

test('the note on hot keys holds while Contributor Insights is on and the table is idle', async () => {
  await visit(page, 'capacity');
  await see(page, 'They appear while a table with Contributor Insights gets requests');
  keepBusy();
});

test('a node below the feature level is called too old, and the others answer', async () => {
  await visit(page, 'nodes');
  await see(page, 'The cluster is still at feature level 9');
  await see(page, 'Offers level');
  await page.getByRole('link', { name: 'c', exact: true }).click();
  await see(page, 'Node c is too old to report');
  await see(page, `${HOST}:${rpcPort('c')}`);
  await visit(page, 'nodes/b');
  await see(page, 'feature level 9');
  await visit(page, 'tables/busy/monitor');
  await see(page, 'nodes that are too old to report it: c.');
  await visit(page, 'nodes/nobody');
  await see(page, "No node is called 'nobody'");
  await stop('c', 'SIGTERM');
  start('c');
  await retried('c', 'ListTables');
});

test("a table's plots count the requests to all nodes, and link to its partitions", async () => {
  for (let i = 0; i < 30; i++) {
    await retried(NAMES[i % 3], 'PutItem', { TableName: 'counted', Item: { id: { S: `${i}` } } });
  }
  const large = { TableName: 'small', Item: { id: { S: 'large' }, text: { S: 'x'.repeat(390_000) } } };
  await until(async () => /ThroughputExceeded/.test(await through('b', 'PutItem', large).then(() => '', String)));
  await visit(page, 'tables/counted/indexes'); // The tab Items would scan, and so consume read units.
  await page.getByRole('link', { name: 'Monitor' }).click();
  await has(tile('Consumed units'), /0 read, 3\d write/);
  await has(tile('Requests').locator('strong'), /^3\d$/);

  await page.locator('main').getByRole('link', { name: 'Partitions' }).click();
  await has(page.locator('h1'), 'Partitions / counted');
  await has(page.locator('tbody tr'), 'counted');

  await visit(page, 'tables/small/monitor');
  await has(tile('Throttle events').locator('strong'), /^[1-9]/);
  await plots('Read usage, in units per second', 'Provisioned now', /^7$/);
});

test('every node has a page in the console of every node', async () => {
  for (const asked of NAMES) {
    const tab = await openTab(browser);
    const site = `http://stator.test:${httpPort(asked)}/console`;
    await tab.goto(site);
    await signIn(tab, OPERATOR);
    await see(tab, 'Nodes up');
    for (const name of NAMES) {
      await tab.goto(`${site}#/nodes/${name}`);
      await has(
        card('Process', tab),
        new RegExp(`:${httpPort(name)}.*:${rpcPort(name)}.*feature level.*\\d (s|min), since`),
      );
      await plots('CPU utilization', 'Process', /\d %$/, tab);
      await plots('Memory', 'Heap limit', /^\d{3} MiB$/, tab);
      await plots('Disk space', 'Free', /\d .iB$/, tab);
      await plots('Replication lag, in log entries', 'Followers', /^\d/, tab);
      await plots('Replicas', 'All', /^[1-9]/, tab);
    }
    assert.deepEqual(tab.problems, []);
    await tab.close();
  }
});

test("a table's metrics are for operators", async () => {
  const tab = await openTab(browser);
  await signIn(tab, TENANT);
  await see(tab, 'counted');
  await visit(tab, 'tables/counted/monitor');
  await see(tab, "need an access key with 'operator: true'");
  await tab.close();
});

test('hot items have their sort key, as text', async () => {
  await visit(page, 'capacity');
  await card('Most accessed items').getByRole('cell', { name: MARKUP }).waitFor();
  assert.equal(await page.locator('main img, main script').count(), 0);
});

test('each page links to a page of the manual', async () => {
  const tabs = ['items', 'monitor', 'stream', 'triggers', 'replicas', 'files', 'backups'].map(
    (tab) => `tables/counted/${tab}`,
  );
  const linked = new Map();
  for (const place of [...[...CLUSTER_PAGES, ...DATA_PAGES].map((each) => each.name), ...tabs, 'nowhere']) {
    await visit(page, place);
    await page.evaluate(() => new Promise(requestAnimationFrame));
    linked.set(place, await page.getByRole('link', { name: 'Manual', exact: true }).getAttribute('href'));
  }
  assert.equal(linked.get('archive'), '/console/manual/protect/archive');
  assert.equal(linked.get('tables/counted/stream'), '/console/manual/use/streams');
  for (const href of new Set(linked.values())) {
    assert.equal(await page.evaluate(async (url) => (await fetch(url)).status, href), 200, href);
  }
});

test('the heat map has only partitions with requests, and the list begins with the busiest', async () => {
  const isHeated = (row) => row.Writes.some((writes) => writes > 0);
  await until(async () => (await admin('DescribeHeat', { Table: 'busy' })).Rows.some(isHeated));
  await visit(page, 'partitions');
  await has(page.locator('tbody tr:first-child'), 'busy');
  await see(page, '3,000 reads or 1,000 writes per second');
  await visit(page, 'partitions/busy');
  await has(page.locator('h1'), '/ busy');
  const heat = page.getByRole('img', { name: 'Requests of partitions over time' });
  await heat.locator('canvas').waitFor();
  assert.ok((await admin('DescribeHeat', { Table: 'busy' })).Rows.length > 1);
  assert.ok((await heat.boundingBox()).height < 80, 'it has one row');
  const reddest = await heat.locator('canvas').evaluate((canvas) => {
    const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
    return data.reduce(
      (most, red, i) => (i % 4 === 0 && data[i + 3] === 255 ? Math.max(most, red - data[i + 1]) : most),
      0,
    );
  });
  assert.ok(reddest < 20, 'a few writes are not hot');
  await press(page, 'Reads');
  await see(page, 'No partition has reached one read per second');
});

test("a table's plots have values, and the legend dashes what the plot dashes", async () => {
  await visit(page, 'tables/busy/monitor');
  await plots('Write usage, in units per second', 'Consumed', /[1-9]/);
  await plots('Requests per second', 'Writes', /[1-9]/);
  await plots('Latency', 'Writes p99', /\d ms$/);
  const markers = card('Latency').locator('.u-series:not(.time) .u-marker');
  assert.deepEqual(await markers.evaluateAll((all) => all.map((each) => getComputedStyle(each).borderTopStyle)), [
    'solid',
    'solid',
    'dashed',
    'dashed',
  ]);
  isBusy = false;
});

test('a killed node is called down, and shows on the tile', async () => {
  const probed = async () => (await admin('DescribeAvailability', { Measure: 'CANARY', From: -20 })).Subjects;
  await until(async () => (await probed()).length === 9);
  await visit(page, 'nodes/c');
  await plots('Replicas', 'All', /^[1-9]/);
  await stop('c');
  await see(page, 'Node c is down or unreachable. The plots show what it reported');

  await visit(page, 'overview');
  await has(tile('Availability'), /canaries fail at (\w, )*c/);
  await has(tile('Nodes up'), '2 of 3');
});

test('without a quorum and without clients, the tile is red, the alarm is one row, and a node still has its page', async () => {
  await stop('b');
  await until(async () => (await admin('DescribeAvailability', { From: -60 })).SilentSeconds > 0);
  await visit(page, 'availability');
  await has(tile('Availability').and(page.locator('.bad')), /\d %Objective.*outage.*canaries fail/);
  await visit(page, 'alarms');
  const rows = card('In alarm')
    .locator('tbody tr')
    .filter({ hasText: /quorum|burns/i });
  const link = await rows.getByRole('link', { name: 'NoQuorum' }).getAttribute('href');
  assert.equal(link, '/console/manual/reference/alarms#noquorum');
  assert.equal(await rows.count(), 1);
  await visit(page, 'nodes/a');
  await plots('CPU utilization', 'Process', /\d %$/);
});
