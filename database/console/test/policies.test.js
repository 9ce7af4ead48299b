// Keys with policies in Chromium. ConsoleTest declares them.
import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { api, createTable, launch, openTab, press, see, signIn, visit } from './browser.js';

const launched = launch();
let page;

const denial = (action) =>
  page
    .getByRole('alert')
    .filter({ hasText: `to perform: ${action}` })
    .first()
    .waitFor();

before(async () => {
  await createTable('guarded', { id: 'S' });
  await Promise.all(['mine', 'theirs'].map((id) => api('PutItem', { TableName: 'guarded', Item: { id: { S: id } } })));
  page = await openTab(await launched);
});
afterEach(() => assert.deepEqual(page.problems.splice(0), []));
after(async () => (await launched).close());

test('a restricted key signs in, is shown each denial, and does what it may', async () => {
  await signIn(page, { id: 'restricted', secret: 'secret-of-the-restricted', token: '' });
  await denial('dynamodb:ListTables');
  assert.equal(await page.getByRole('link', { name: 'Nodes' }).count(), 0);
  await page.getByLabel('Table name').fill('guarded');
  await press(page, 'Open');
  await denial('dynamodb:Scan');
  await page.getByRole('button', { name: 'Query' }).click();
  await page.getByLabel('Partition key').fill('theirs');
  await press(page, 'Run');
  await denial('dynamodb:Query');
  await page.getByLabel('Partition key').fill('mine');
  await press(page, 'Run');
  await page.getByRole('cell', { name: 'mine' }).first().waitFor();
  await visit(page, 'tables/guarded/details');
  await denial('dynamodb:DescribeTimeToLive');
  await see(page, 'Table ARN');
  await press(page, 'Sign out');
});

test('a read-only operator sees the cluster, and no data', async () => {
  await signIn(page, { id: 'viewer', secret: 'secret-of-the-viewer', token: '' });
  await see(page, 'Sign out');
  await visit(page, 'overview');
  await see(page, 'Nodes up');
  for (const name of ['nodes', 'capacity', 'scrub', 'archive']) {
    await visit(page, name);
    await page.getByRole('heading', { name, level: 1 }).waitFor();
    await page.locator('.loading').first().waitFor({ state: 'detached' });
    assert.equal(await page.getByText('AccessDenied').count(), 0, name);
  }
  await visit(page, 'tables');
  await denial('dynamodb:ListTables');
});
