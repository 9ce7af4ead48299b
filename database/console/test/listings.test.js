// The pages that list partitions, with more of them than a browser should hold, in Chromium.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { press, see, visit } from './browser.js';
import { column, intercept, page, refuse } from './data.js';

const PAGES = Number(process.env.LISTED_PAGES ?? 22);
const ALL = 1000 * PAGES;
const ALL_READ = `All ${ALL.toLocaleString('en-US')} partitions were read`;

await page.clock.install();

/** Answers a listing whose last partition is special. */
async function serve(operation, member, rowOf) {
  const server = { calls: 0, failsAfter: ALL, table: undefined };
  await intercept(operation, (route, { StartAfter = 0, Table }) => {
    server.calls++;
    server.table = Table;
    const ids = Array.from({ length: 1000 }, (_, i) => Number(StartAfter) + i + 1);
    const rows = ids.map((id) => ({
      Group: `${id}`,
      Table: id === ALL ? 'last' : `t${id >> 6}`,
      ...rowOf(id === ALL),
    }));
    const LastGroup = ids.at(-1) < ALL ? `${ids.at(-1)}` : undefined;
    return ids[0] > server.failsAfter
      ? refuse(route, 'the cause')
      : route.fulfill({ json: { On: true, Nodes: [], [member]: rows, LastGroup } });
  });
  return server;
}

test('a long listing is read on request, once, and its sums count the rows that it drops', async () => {
  const server = await serve('ListScrubs', 'Groups', (Overdue) => ({
    Answers: true,
    Verified: '2027-01-01T00:00:00Z',
    Overdue,
  }));
  await visit(page, 'scrub');
  await see(page, 'only the first 20,000 partitions. Read all');
  assert.equal(server.calls, 20);
  await press(page, 'Read all');
  await see(page, ALL_READ);
  await see(page, 'only the top 20,000');
  assert.equal((await column(1))[0], 'last');
  assert.match(await page.locator('.figures').textContent(), new RegExp(`Verified\\s*${ALL.toLocaleString('en-US')}`));
  await page.clock.runFor(1_000);
  await page.clock.fastForward(60_000);
  await press(page, 'Next');
  assert.equal(server.calls, 20 + PAGES);
});

test('a part of the partitions is not called healthy, also after a failure', async () => {
  const server = await serve('ListGroups', 'Groups', (isLast) => ({ Leader: isLast ? '' : 'a', Members: [] }));
  server.failsAfter = 2000;
  await visit(page, 'nodes');
  await see(page, 'the cause');
  await see(page, 'only the first');
  await see(page, 'None so far');
  server.failsAfter = ALL;
  await press(page, 'Read all');
  await see(page, ALL_READ);
  assert.deepEqual(await column(2), ['last']);
});

test('a table is found on the last page', async () => {
  await intercept('DescribeHeat', (route) => route.fulfill({ json: { Partitions: 1, Rows: [] } }));
  const server = await serve('ListPartitions', 'Partitions', () => ({
    Heat: 'CALM',
    Items: 0,
    SizeBytes: 0,
    ReadsPerSecond: 0,
    WritesPerSecond: 0,
  }));
  await visit(page, 'partitions/last');
  await see(page, ALL_READ);
  assert.deepEqual(await column(2), [`${ALL}`]);
  assert.equal(server.table, 'last');
});
