// Global tables in Chromium. The server runs the regions us-east-1 and eu-west-1.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MARKUP } from './awkward.js';
import { api, createTable, press, see, until, visit } from './browser.js';
import { closed, described, fill, intercept, page } from './data.js';

const TableName = 'shared';

const row = (...texts) => texts.reduce((rows, hasText) => rows.filter({ hasText }), page.getByRole('row')).first();

async function submit(verb) {
  await press(page, verb);
  await closed();
}

test('a replica is added, and its link is paused and resumed', async () => {
  await createTable(TableName, { id: 'S' });
  await api('PutItem', { TableName, Item: { id: { S: 'copied' } } });
  await visit(page, `tables/${TableName}/replicas`);
  await press(page, 'Add replica');
  await submit('Add replica');
  await row('eu-west-1', 'Active').waitFor();

  await visit(page, 'global-tables');
  await page.getByText('Caught up', { exact: true }).waitFor();
  await press(page, 'Pause…');
  await submit('Pause link');
  await row(TableName, 'eu-west-1', 'Paused', 'Not caught up').waitFor();
  await press(page, 'Verify');
  await see(page, 'has not ended yet');
  await press(page, 'Resume');
  await see(page, 'has ended with 0 findings');
});

test('findings are shown with their evidence, from every page of the listing', async () => {
  const { Tables } = await api('StatorAdmin_20261221.ListReplication', {});
  const Local = { Micros: '1798605000000001', Region: 'us-east-1', Deleted: false, Checksum: 'c0ffee' };
  const Findings = [{ Found: '2026-12-30T04:30:00Z', Key: MARKUP, Local }];
  const peer = { ...Tables[0].Peers[0], FindingCount: 1, PeerFindingCount: 2, Findings };
  const Ended = [{ Account: '1', Table: 'gone', Incomplete: false }];
  await intercept('ListReplication', (route, { StartAfter }) =>
    route.fulfill({
      json: StartAfter ? { Tables: [{ ...Tables[0], Peers: [peer] }] } : { Tables: [], LastTable: '1', Ended },
    }),
  );
  await see(page, 'has ended with 3 findings');
  await see(page, 'The replication of 1/gone has ended');
  await row(MARKUP, 'Version 1798605000000001', 'Checksum c0ffee', 'Nothing').waitFor();
  assert.equal(await page.locator('main img, main script').count(), 0);
});

test('the other region has the items, and deletes a replica only after its name is typed', async () => {
  await visit(page, `tables/${TableName}/replicas`);
  await fill({ Region: 'eu-west-1' });
  await row('us-east-1', 'Active').waitFor();
  await page.getByRole('link', { name: 'Items' }).click();
  await see(page, 'copied');

  await page.getByRole('link', { name: 'Replicas' }).click();
  await press(page, 'Delete');
  assert.ok(await page.getByRole('button', { name: 'Delete replica' }).isDisabled());
  assert.equal((await described(TableName)).Replicas.length, 1);
  await fill({ 'To confirm': 'us-east-1' });
  await submit('Delete replica');
  await until(async () => (await api('ListTables', {})).TableNames.length === 0);
});
