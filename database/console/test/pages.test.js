// The console in Chromium, on plain HTTP at a name that is not local.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, afterEach, before, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { CLUSTER_PAGES } from '../site/pages.js';
import { AWKWARD, MARKUP } from './awkward.js';
import {
  addRoute,
  api,
  createTable,
  editorText,
  launch,
  openTab,
  OPERATOR,
  press,
  see,
  signIn,
  SITE,
  TENANT,
  type,
  until,
  visit,
} from './browser.js';

const launched = launch();
let page;

const stored = async (TableName, id) =>
  (await api('GetItem', { TableName, Key: { id: { S: id } }, ConsistentRead: true })).Item;
const column = (number) => page.locator(`tbody td:nth-child(${number})`).allTextContents();
const choose = (name, content) =>
  page
    .getByLabel('File', { exact: true })
    .setInputFiles({ name, mimeType: 'text/plain', buffer: Buffer.from(content) });

before(async () => {
  const stream = { StreamSpecification: { StreamEnabled: true, StreamViewType: 'NEW_AND_OLD_IMAGES' } };
  await Promise.all([
    createTable('things', { id: 'S' }, stream),
    createTable('copies', { id: 'S' }),
    createTable('numbered', { id: 'S', n: 'N' }),
    createTable('of-the-tenant', { id: 'S' }, {}, TENANT),
  ]);
  await api('PutItem', { TableName: 'things', Item: AWKWARD });
  page = await openTab(await launched);
});
afterEach(() => assert.deepEqual(page.problems.splice(0), []));
after(async () => (await launched).close());

test('a key is needed, an account sees its own tables, and the cluster is for operators', async () => {
  assert.equal(await page.evaluate(() => typeof crypto.subtle), 'undefined');
  await signIn(page, { ...TENANT, secret: 'wrong' });
  await see(page, 'InvalidSignatureException: The secret access key is wrong');
  await signIn(page, TENANT);
  await see(page, 'of-the-tenant');
  assert.deepEqual(await column(1), ['of-the-tenant']);
  await visit(page, 'nodes');
  await see(page, 'For operators');
  await press(page, 'Sign out');
  await see(page, 'Sign in with');
  assert.equal(await page.evaluate(() => sessionStorage.length), 0);
  await page.evaluate(() => sessionStorage.setItem('stator.key', '{"id": "revoked", "secret": "s", "token": ""}'));
  await page.reload();
  await see(page, 'UnrecognizedClientException: The access key ID');
  await signIn(page, OPERATOR);
  await see(page, 'Zone c');
  assert.deepEqual(await page.context().cookies(), []);
});

test('stored text stays text, and an edit changes only what was edited', async () => {
  await visit(page, 'tables/things');
  await page.getByRole('cell', { name: MARKUP }).waitFor();
  assert.equal(await page.locator('main img, main script').count(), 0);
  await press(page, 'Open');
  await type(page, (await editorText(page)).replace('"007"', '"008"'));
  await page.keyboard.press('ControlOrMeta+Enter');
  await see(page, 'The item is saved');
  assert.deepEqual(await stored('things', 'awkward'), { ...AWKWARD, zip: { S: '008' } });

  await press(page, 'Open');
  await type(page, (await editorText(page)).replace('"008"', '"009"'));
  await api('PutItem', { TableName: 'things', Item: AWKWARD });
  await press(page, 'Save');
  await see(page, 'Someone has changed');
  await page.keyboard.press('Escape');
  await press(page, 'Discard');
  assert.deepEqual(await stored('things', 'awkward'), AWKWARD);
});

test('an item is created, never over another, and deleted', async () => {
  await press(page, 'Create item');
  await type(page, '{"id": "awkward"}');
  await press(page, 'Save');
  await see(page, 'exists already');
  await type(page, `{"id": "new", "n": ${AWKWARD.digits.N}}`);
  await press(page, 'Save');
  await see(page, 'The item is created');
  assert.deepEqual((await stored('things', 'new')).n, AWKWARD.digits);
  await page
    .getByRole('row')
    .filter({ has: page.getByText('new', { exact: true }) })
    .getByText('Open')
    .click();
  await press(page, 'Delete');
  await press(page, 'Delete item');
  await see(page, 'The item is deleted');
  assert.equal(await stored('things', 'new'), undefined);
});

test('the stream shows old records and new ones', async () => {
  await visit(page, 'tables/things/stream');
  await press(page, 'From the oldest');
  await see(page, '5 records');
  await api('PutItem', { TableName: 'things', Item: AWKWARD });
  await api('PutItem', { TableName: 'things', Item: { id: { S: 'as it comes' } } });
  await see(page, 'as it comes');
  await page.getByRole('button', { name: 'Open' }).first().click();
  assert.match(await editorText(page), /{ "S": "as it comes" }/);
  await press(page, 'Close');
});

for (const format of ['JSON Lines', 'CSV']) {
  test(`an item survives export and import as ${format}`, async () => {
    await visit(page, 'tables/things/files');
    const [download] = await Promise.all([page.waitForEvent('download'), press(page, `Export ${format}`)]);
    const content = readFileSync(await download.path());
    assert.ok(content.includes(format === 'CSV' ? `"'=HYPERLINK` : '"=HYPERLINK'));
    await api('DeleteItem', { TableName: 'copies', Key: { id: AWKWARD.id } });
    await visit(page, 'tables/copies/files');
    await see(page, '/ copies');
    await choose(download.suggestedFilename(), format === 'CSV' ? content : gzipSync(content));
    await press(page, 'Import 2 items');
    await see(page, 'Imported 2 of 2');
    assert.deepEqual(await stored('copies', 'awkward'), AWKWARD);
  });
}

test('an import names its bad rows, and Query, Scan and PartiQL page through the others', async () => {
  await visit(page, 'tables/numbered/files');
  await see(page, '/ numbered');
  await choose('n.csv', ['id;n', 'a;none', 'a;7', ...Array.from({ length: 60 }, (_, n) => `a;${n}`)].join('\r\n'));
  await see(page, 'n.csv:2:');
  await see(page, 'replace 1 row');
  await press(page, 'Import 60 items');
  await see(page, 'Imported 60 of 60');

  await visit(page, 'tables/numbered/items');
  await press(page, 'Add filter');
  await page.getByLabel('Attribute name').fill('n');
  await page.getByLabel('Condition').selectOption('>=');
  await page.getByLabel('Type').selectOption('N');
  await page.getByLabel('Value', { exact: true }).fill('32');
  await press(page, 'Run');
  await until(async () => (await column(3))[0] === '32');
  await press(page, 'Next');
  await see(page, 'Page 2');
  assert.deepEqual(await column(3), ['57', '58', '59']);
  assert.equal(await page.locator(':focus').textContent(), 'Next');

  await press(page, 'Remove');
  await press(page, 'Query');
  await page.getByLabel('id (String)').fill('a');
  await page.getByLabel('n (Number)').selectOption('<');
  await page.getByLabel('Value', { exact: true }).fill('2');
  await page.getByLabel('Sort descending').check();
  await press(page, 'Run');
  await see(page, 'Items returned (2)');
  assert.deepEqual(await column(3), ['1', '0']);

  await visit(page, 'partiql');
  await type(page, `-- all of a\n/* only\nnumbers */ SELECT n FROM "numbered" WHERE id = 'a'`);
  await press(page, 'Run');
  await press(page, 'Next');
  await see(page, 'Items returned (10)');
});

test('a comment does not hide that a PartiQL statement writes', async () => {
  const insert = `INSERT INTO "numbered" VALUE {'id': 'commented', 'n': 1}`;
  await visit(page, `partiql?${new URLSearchParams({ statement: `-- SELECT\n/* a */ ${insert} /* b */ -- SELECT` })}`);
  await until(async () => (await editorText(page)).includes(insert));
  // This would fail as a duplicate if the address had run it.
  await press(page, 'Run');
  await see(page, 'The statement succeeded');
});

test('a page that the server did not send comes with a reload', async () => {
  await addRoute(page, '**/recovery.js', (route) => route.abort(), { times: 1 });
  await visit(page, 'tables/copies/backups');
  await press(page, 'Reload');
  await see(page, 'Create backup');
  assert.match(page.problems.splice(0).join(), /^Failed to load resource[^,]*recovery.js$/);
});

test('a backup is created, and restored into a new table', async () => {
  await visit(page, 'tables/copies/backups');
  await press(page, 'Create backup');
  await press(page, 'Create');
  await press(page, 'Restore');
  await page.getByRole('dialog').waitFor();
  await press(page, 'Restore');
  await page.getByRole('cell', { name: MARKUP }).waitFor();
  assert.deepEqual(await stored('copies-restored', 'awkward'), AWKWARD);
});

test('a table is created, and deleted once its name is typed', async () => {
  await visit(page, 'tables');
  await press(page, 'Create table');
  await page.getByLabel('Table name').fill('short-lived');
  await page.getByLabel('Partition key').fill(MARKUP);
  await page.keyboard.press('Enter');
  await see(page, 'There are no items yet');
  await visit(page, 'tables/short-lived/details');
  await press(page, 'Delete table');
  await page.getByLabel('To confirm').fill('short-lived');
  await page.keyboard.press('Enter');
  await until(async () => !(await api('ListTables', {})).TableNames.includes('short-lived'));
});

test('every other page shows without an error, and fits a phone', async () => {
  await page.setViewportSize({ width: 390, height: 800 });
  for (const name of [...CLUSTER_PAGES.map((each) => each.name), 'backups', 'tables/things/backups']) {
    await visit(page, name);
    await page.waitForFunction(
      (title) => document.querySelector('h1')?.textContent.toLowerCase().endsWith(title),
      name.split('/')[1] ?? name.replace('-', ' '),
    );
    await page.waitForFunction(() => !document.querySelector('.loading, .plot:empty'));
    assert.deepEqual(await page.getByRole('alert').allTextContents(), [], name);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390, name);
  }
});

test('a phone shows the status of a job without scrolling', async () => {
  await visit(page, 'jobs');
  const { x, width } = await page.getByRole('row', { name: 'copies-restored' }).locator('.badge').boundingBox();
  assert.ok(x + width <= 390, `ends at ${x + width}`);
});

test('a phone shows the restore points without scrolling, and names every value', async () => {
  await visit(page, 'archive');
  const row = page.getByRole('row', { name: '(metadata)' });
  const { x, width } = await row.locator('[data-label="Latest restore point"]').boundingBox();
  assert.ok(x + width <= 390, `ends at ${x + width}`);
  assert.equal(await row.locator('td:not([data-label])').count(), 0);
});

test('the nodes of one process have pages, and say what they share', async () => {
  await visit(page, 'nodes/b');
  await see(page, 'The 3 nodes run in one process');
  await see(page, 'Replication lag');
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), page.viewportSize().width);
});

test('a missing archive and its lost backups are told', async () => {
  const Losses = [{ Kind: 'BACKUP', Id: 'x', Detail: 'the cause of the loss' }];
  const json = { State: 'NONE', Tables: [], LostBackups: 1, LostWindows: 0, Losses };
  const answer = (route) =>
    route.request().headers()['x-amz-target']?.endsWith('DescribeArchive') ? route.fulfill({ json }) : route.continue();
  await addRoute(page, `${SITE}/`, answer);
  await visit(page, 'archive');
  await see(page, 'the cause of the loss');
  await visit(page, 'overview');
  await see(page, 'Read latency, p99');
  await see(page, 'The cluster has no archive');
  await see(page, 'Lost: 1 backup');
  await page.unroute(`${SITE}/`, answer);
});

test('the tile of availability counts an outage in which no request failed', async () => {
  const real = await api('StatorAdmin_20261221.DescribeAvailability', {});
  const json = { ...real, SilentSeconds: 25, MeasuredSeconds: 100 };
  const answer = (route) =>
    route.request().headers()['x-amz-target']?.endsWith('DescribeAvailability')
      ? route.fulfill({ json })
      : route.continue();
  await addRoute(page, `${SITE}/`, answer);
  await visit(page, 'availability');
  await see(page, /^75 %$/);
  await see(page, 'outage 25 s');
  await page.unroute(`${SITE}/`, answer);
});

test('a slow request is shown with its stages, and its table stays text', async () => {
  const real = await api('StatorAdmin_20261221.ListSlowRequests', { Limit: 1 });
  const request = {
    Time: '2027-01-04T12:00:00Z',
    Node: real.Nodes[0].Name,
    RequestId: 'THE-ID',
    Account: '000000000000',
    Tables: [MARKUP],
    Operation: 'PutItem',
    Outcome: 'SUCCESS',
    Millis: 120,
    Stages: [{ Stage: 'NODE_QUEUE', Millis: 110 }],
  };
  const json = { ...real, Requests: [request], SlowestStages: [{ Stage: 'NODE_QUEUE', Requests: 1 }] };
  const answer = (route) =>
    route.request().headers()['x-amz-target']?.endsWith('ListSlowRequests')
      ? route.fulfill({ json })
      : route.continue();
  await addRoute(page, `${SITE}/`, answer);
  await visit(page, 'slow-requests');
  await see(page, 'THE-ID');
  await see(page, /node queue 110/i);
  await page.unroute(`${SITE}/`, answer);
});

test('the policy stops inline scripts, and another origin can call only the API', async () => {
  const ran = await page.evaluate(() => {
    document.head.append(Object.assign(document.createElement('script'), { text: 'window.ran = true' }));
    return window.ran;
  });
  assert.equal(ran, undefined);
  await page.goto(`${SITE.replace('stator.test', 'other.test')}/ready`);
  const readable = (path, target) =>
    page.evaluate(
      ([url, name]) =>
        fetch(url, name ? { method: 'POST', headers: { 'x-amz-target': name } } : {}).then(
          () => true,
          () => false,
        ),
      [SITE + path, target],
    );
  assert.ok(await readable('/', 'DynamoDB_20120810.ListTables'));
  assert.ok(!(await readable('/', 'StatorAdmin_20261221.ListNodes')));
  assert.ok(!(await readable('/console/settings.json')));
  page.problems.length = 0;
});
