// A table's triggers in Chromium. The address of the server's functions takes no connection.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MARKUP } from './awkward.js';
import { api, createTable, press, see, visit } from './browser.js';
import { closed, fill, page } from './data.js';

const TableName = 'triggered';
const FILTER = JSON.stringify({ dynamodb: { Keys: { id: { S: [MARKUP] } } } });

const fact = (name, text) => page.locator(`dt:text-is("${name}") + dd`).filter({ hasText: text }).waitFor();

async function submit(verb) {
  await press(page, verb);
  await closed();
}

test('a trigger is created with every setting, paused, resumed, changed and deleted', async () => {
  await createTable(TableName, { id: 'S' });
  await visit(page, `tables/${TableName}/triggers`);
  await see(page, 'the stream of its table, which is off');
  await press(page, 'Edit stream');
  await fill({ 'View type': 'Key attributes only' });
  await submit('Save changes');

  await press(page, 'Create trigger');
  await press(page, 'Add filter');
  await fill({
    Function: 'not a name',
    'Starting position': 'Trim horizon',
    'Batch size': '7',
    'Batch window': '0',
    Parallelization: '2',
    'Retry attempts': '0',
    'Maximum age': '600',
    'Split batch': true,
    'Report batch': true,
    'Filter 1': FILTER,
  });
  await press(page, 'Create');
  await page.getByRole('alert').filter({ hasText: 'InvalidParameterValueException' }).waitFor();
  const queue = 'arn:aws:sqs:us-east-1:123456789012:unlisted';
  await fill({ Function: 'notify', 'On-failure': queue });
  await press(page, 'Create');
  await page.getByRole('alert').filter({ hasText: queue }).filter({ hasText: 'does not give the queue' }).waitFor();
  await fill({ 'On-failure': '' });
  await submit('Create');
  await fact('State', 'ParallelizationFactor 2 is limited');
  await api('PutItem', { TableName, Item: { id: { S: MARKUP } } });
  await fact('Last processing result', 'PROBLEM');
  const settings = async () => (await page.locator('dd').allTextContents()).slice(3, 13);
  assert.deepEqual(await settings(), ['Trim horizon', '7', '0 s', '2', '0', '600 s', 'Yes', 'Yes', 'None', FILTER]);
  assert.equal(await page.locator('main img, main script').count(), 0);
  const manual = await page.getByRole('link', { name: 'Manual', exact: true }).getAttribute('href');
  assert.equal(manual, '/console/manual/use/triggers');

  await press(page, 'Pause');
  await fact('State', /Disabl/);
  await press(page, 'Edit');
  await press(page, 'Remove');
  await fill({ 'Batch window': '3', 'Retry attempts': '', 'Report batch': false });
  await submit('Save changes');
  await fact('Batch window', '3 s');
  assert.deepEqual(await settings(), [
    'Trim horizon',
    '7',
    '3 s',
    '2',
    'No limit',
    '600 s',
    'Yes',
    'No',
    'None',
    'None',
  ]);
  await press(page, 'Resume');
  await fact('State', /Enabl/);

  await press(page, 'Delete');
  await submit('Delete trigger');
  await page.locator('dl').waitFor({ state: 'detached' });
});
