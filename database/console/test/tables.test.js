// Creating a table, and changing its settings and indexes, in Chromium.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { api, createTable, press, see, type, until, visit } from './browser.js';
import { answer, closed, column, described, fill, intercept, page, putAll, refuse } from './data.js';

const TableName = 'orders';
const policy = (Resource) =>
  JSON.stringify({
    Version: '2012-10-17',
    Statement: [{ Effect: 'Allow', Principal: { AWS: '123456789012' }, Action: 'dynamodb:GetItem', Resource }],
  });
const POLICY = policy(`arn:aws:dynamodb:us-east-1:123456789012:table/${TableName}`);

const units = ({ ProvisionedThroughput: each }) => [each.ReadCapacityUnits, each.WriteCapacityUnits];
const index = async (name) =>
  (await described(TableName)).GlobalSecondaryIndexes?.find((each) => each.IndexName === name);
const settled = () =>
  until(async () => {
    const table = await described(TableName);
    return (
      table.TableStatus === 'ACTIVE' && table.GlobalSecondaryIndexes.every((each) => each.IndexStatus === 'ACTIVE')
    );
  });

/** Returns the settings that DescribeTable does not show. */
async function otherSettings() {
  const { TableArn: ResourceArn } = await described(TableName);
  const { ContinuousBackupsDescription: backups } = await api('DescribeContinuousBackups', { TableName });
  return {
    expiry: (await api('DescribeTimeToLive', { TableName })).TimeToLiveDescription.AttributeName,
    days: backups.PointInTimeRecoveryDescription.RecoveryPeriodInDays,
    insights: (await api('DescribeContributorInsights', { TableName })).ContributorInsightsStatus,
    tags: (await api('ListTagsOfResource', { ResourceArn })).Tags,
    hasPolicy: await api('GetResourcePolicy', { ResourceArn }).then(Boolean, () => false),
  };
}

async function save() {
  await press(page, 'Save changes');
  await closed();
}

async function edit(setting, values) {
  await settled();
  await press(page, `Edit ${setting}`);
  await fill(values);
  await save();
}

async function confirm(verb, name) {
  await fill({ 'To confirm': name });
  await press(page, verb);
  await closed();
}

test('a table is created with every setting, and one that fails afterwards can be retried', async () => {
  await visit(page, 'tables');
  await press(page, 'Create table');
  await fill({ 'Table name': TableName, 'Partition key': 'customer', 'Sort key': 'number', Type: 'Number' });
  await page.locator('summary').evaluateAll((all) => all.forEach((summary) => summary.click()));
  await fill({ 'Capacity mode': 'Provisioned', 'Read capacity': '7', 'Write capacity': '8', 'Warm read': '20' });
  await press(page, 'Add new tag');
  await fill({
    'View type': 'Key attributes only',
    'Turn on TTL': true,
    'TTL attribute': 'expires',
    'Turn on point': true,
    'Recovery period': '3',
    'Turn on deletion': true,
    'Tag key': 'team',
    'Tag value': 'shop',
    'Contributor Insights': 'Throttled keys only',
    'Table class': 'Standard-Infrequent Access',
    'Name a KMS key': true,
    Policy: POLICY,
  });
  const lastIndex = page.locator('fieldset').last();
  await press(page, 'Add global index');
  await fill(
    { 'Partition key': 'state', 'Attribute projections': 'Include', 'Attributes to': 'a,b\nc', 'Read capacity': '3' },
    lastIndex,
  );
  await press(page, 'Add local index');
  await fill(
    { 'Sort key': 'hash', Type: 'Binary', 'Index name': 'by-hash', 'Attribute projections': 'Only keys' },
    lastIndex,
  );
  await intercept('UpdateContinuousBackups', (route) => refuse(route, 'no archive'));
  await press(page, 'Create table');
  await see(page, 'The table orders is created, but these settings are not applied');
  await page.unrouteAll();
  await press(page, 'Retry');
  await see(page, 'There are no items yet');

  const table = await described(TableName);
  const [global, local] = [table.GlobalSecondaryIndexes[0], table.LocalSecondaryIndexes[0]];
  const types = Object.fromEntries(table.AttributeDefinitions.map((each) => [each.AttributeName, each.AttributeType]));
  assert.deepEqual(types, { customer: 'S', number: 'N', state: 'S', hash: 'B' });
  assert.deepEqual([units(table), units(global), table.WarmThroughput.ReadUnitsPerSecond], [[7, 8], [3, 100], 20]);
  assert.deepEqual([global.IndexName, global.Projection.NonKeyAttributes.sort()], ['state-index', ['a,b', 'c']]);
  assert.deepEqual([local.IndexName, local.Projection.ProjectionType], ['by-hash', 'KEYS_ONLY']);
  assert.equal(table.StreamSpecification.StreamViewType, 'KEYS_ONLY');
  assert.equal(table.TableClassSummary.TableClass, 'STANDARD_INFREQUENT_ACCESS');
  assert.ok(table.DeletionProtectionEnabled && table.SSEDescription.KMSMasterKeyArn);
  const tags = [{ Key: 'team', Value: 'shop' }];
  assert.deepEqual(await otherSettings(), { expiry: 'expires', days: 3, insights: 'ENABLED', tags, hasPolicy: true });
});

test('every setting is changed', async () => {
  await visit(page, 'tables/orders/details');
  await edit('Capacity', { 'Read capacity': '9' });
  await see(page, 'Provisioned: 9 read, 8 write');
  await edit('Capacity', { 'Capacity mode': 'On-demand', 'Maximum read': '50' });
  await see(page, 'On-demand, maximum: 50 read, unlimited write');
  await edit('Capacity', { 'Maximum read': '', 'Maximum write': '60' });
  await see(page, 'On-demand, maximum: unlimited read, 60 write');
  await edit('Warm throughput', { 'Warm write': '5000' });
  await edit('Stream', { 'View type': 'New image' });
  await edit('Time to Live (TTL)', { 'TTL attribute': 'until' });
  await edit('Point-in-time recovery', { 'Recovery period': '5' });
  await edit('Deletion protection', { 'Turn on': false });
  await edit('Tags', { 'Tag key': 'owner' });
  await edit('Contributor Insights', { Contributor: 'Off' });
  await edit('Table class', { 'Table class': 'Standard' });
  await edit('Encryption', { 'Name a KMS key': false });
  await edit('Resource-based policy', { Policy: '' });
  await settled();
  const table = await described(TableName);
  assert.deepEqual(
    [
      table.WarmThroughput.WriteUnitsPerSecond,
      table.StreamSpecification.StreamViewType,
      table.TableClassSummary.TableClass,
    ],
    [5000, 'NEW_IMAGE', 'STANDARD'],
  );
  assert.ok(!table.DeletionProtectionEnabled && !table.SSEDescription);
  const tags = [{ Key: 'owner', Value: 'shop' }];
  assert.deepEqual(await otherSettings(), { expiry: 'until', days: 5, insights: 'DISABLED', tags, hasPolicy: false });

  await edit('Stream', { 'View type': 'Off' });
  await edit('Time to Live (TTL)', { 'Turn on': false });
  await edit('Point-in-time recovery', { 'Turn on': false });
  await edit('Capacity', { 'Capacity mode': 'Provisioned', 'Read capacity': '11' });
  const { expiry, days } = await otherSettings();
  assert.ok(!expiry && !days && !(await described(TableName)).StreamSpecification?.StreamEnabled);
  assert.deepEqual(units(await index('state-index')), [11, 100]);
});

test('a global index is created, queried by all its key attributes, changed and deleted', async () => {
  const item = (n, city) => ({ customer: { S: 'c' }, number: { N: n }, land: { S: 'no' }, city: { S: city } });
  await putAll(TableName, [item('1', 'Oslo'), item('2', 'Oslo'), item('3', 'Bergen')]);
  await settled();
  await visit(page, 'tables/orders/indexes');
  await press(page, 'Create index');
  await page.getByRole('button', { name: 'Add attribute' }).first().click();
  await fill({
    'Partition key$': 'land',
    'Partition key, attribute 2': 'city',
    'Sort key': 'number',
    'Index name': 'places',
  });
  await press(page, 'Create index');
  await closed();
  await settled();
  await page.getByRole('link', { name: 'places' }).click();
  await press(page, 'Query');
  await fill({ 'Partition key: land': 'no', 'Partition key: city': 'Oslo', 'Sort key': 'Greater than', Value: '1' });
  await press(page, 'Run');
  await see(page, 'Items returned (1)');

  await visit(page, 'tables/orders/indexes');
  const row = page.getByRole('row').filter({ hasText: 'places' });
  await row.getByText('Edit').click();
  await fill({ 'Read capacity': '120', 'Warm write': '300', Contributor: 'Accessed and throttled keys' });
  await save();
  await settled();
  const changed = await index('places');
  assert.deepEqual([units(changed), changed.WarmThroughput.WriteUnitsPerSecond], [[120, 100], 300]);
  assert.equal(
    (await api('DescribeContributorInsights', { TableName, IndexName: 'places' })).ContributorInsightsStatus,
    'ENABLED',
  );
  await row.getByText('Delete').click();
  await confirm('Delete index', 'places');
  await until(async () => !(await index('places')));
});

test('vector indexes are created, find the items near an item, and are deleted', async () => {
  await visit(page, 'tables');
  await press(page, 'Create table');
  await fill({ 'Table name': 'points', 'Partition key': 'id' });
  await page.locator('summary').getByText('Vector indexes').click();
  await press(page, 'Add vector index');
  await fill({ 'Vector attribute': 'at', Dimensions: '2', Distance: 'Dot product' });
  await press(page, 'Create table');
  await see(page, 'There are no items yet');
  assert.equal(await page.locator('option', { hasText: 'at-index' }).count(), 0);
  const point = (id, at, owner) => ({
    id: { S: id },
    at: at && { L: at.map((n) => ({ N: `${n}` })) },
    owner: owner && { S: owner },
  });
  await putAll('points', [
    point('a', [1, 0], 'me'),
    point('b', [4, 4], 'me'),
    point('c', [2, 0], 'me'),
    point('d', [3, 0]),
    point('e'),
  ]);

  await visit(page, 'tables/points/indexes');
  await press(page, 'Create vector index');
  await fill({ 'Vector attribute': 'at', Dimensions: '2', Distance: 'Euclidean', 'Partition key': 'owner' });
  await press(page, 'Add filter attribute');
  await fill({ 'Filter attribute': 'year', Type: 'Number', 'Index name': 'owned', 'Attribute proj': 'Only keys' });
  await press(page, 'Create index');
  const row = page.getByRole('row').filter({ hasText: 'owned' });
  await row.getByText('Active').waitFor();
  assert.deepEqual((await row.locator('td').allTextContents()).slice(2, 6), [
    'at2 dimensions, Euclidean',
    'owner S',
    'year N',
    'Only keys',
  ]);

  const open = (id) =>
    page
      .getByRole('row')
      .filter({ has: page.getByText(id, { exact: true }) })
      .getByText('Open')
      .click();
  const findNearest = () => page.getByRole('link', { name: 'Find nearest items' }).click();
  const ranks = (ids) => until(async () => (await column(3)).join('') === ids);
  const everyPoint = { TableName: 'points', IndexName: 'at-index', SearchVector: [{ N: '1' }, { N: '0' }], TopK: 9 };
  await until(async () => (await api('SearchVectors', everyPoint)).SearchResults.length === 4);
  await visit(page, 'tables/points/items');
  await open('e');
  await findNearest();
  await see(page, 'This item is not in the index at-index. It needs the attribute "at" as a list of 2 numbers');
  await press(page, 'Back to items');
  await open('d');
  await findNearest();
  await ranks('bdca');
  await fill({ 'Vector index': 'owned' });
  await see(page, 'It needs the attribute "owner" with the type S');
  await page.goBack();
  await open('a');
  await type(page, 'an edit');
  await findNearest();
  await answer('Discard');
  await closed();
  await fill({ 'Vector index': 'owned' });
  await ranks('acb');
  assert.deepEqual((await column(2)).map(Number), [0, 1, 5]);
  await intercept('SearchVectors', (route) => refuse(route, 'too many vectors'));
  await press(page, 'Search');
  await see(page, 'too many vectors');

  await visit(page, 'tables/points/indexes');
  await row.getByText('Delete').click();
  await confirm('Delete index', 'owned');
  await row.waitFor({ state: 'detached' });
  assert.equal((await described('points')).VectorIndexes.length, 1);
});

test('a dialog of settings asks before it drops a change, and only then', async () => {
  await visit(page, 'tables/orders/backups');
  await press(page, 'Create backup');
  await page.keyboard.press('Escape');
  await closed();
  await press(page, 'Create backup');
  await fill({ 'Backup name': 'typed' });
  await press(page, 'Cancel');
  await answer('Discard');
  await press(page, 'Edit');
  await fill({ 'Turn on': true });
  await page.evaluate(() => document.querySelector('dialog').close());
  await answer('Keep editing');
  await save();
  await see(page, 'Earliest restore point');
});

test('emptying a table can be stopped, tells of a failure, retries unprocessed items, and keeps the table', async () => {
  await createTable('emptied', { id: 'B', 'a.b': 'N' }, { DeletionProtectionEnabled: true });
  await putAll(
    'emptied',
    Array.from({ length: 1300 }, (_, n) => ({ id: { B: btoa(n % 7) }, 'a.b': { N: `${n}` } })),
  );
  const left = async () => (await api('Scan', { TableName: 'emptied', Select: 'COUNT', ConsistentRead: true })).Count;
  const { TableId } = await described('emptied');
  const empty = async (handle) => {
    await page.unrouteAll();
    await intercept('BatchWriteItem', handle);
    await press(page, 'Empty table');
    await confirm('Empty table', 'emptied');
  };
  await visit(page, 'tables/emptied/details');
  await see(page, 'turn off deletion protection first');

  const held = [];
  let calls = 0;
  await empty((route) => (calls++ < 2 ? route.continue() : held.push(route)));
  await see(page, '50 items deleted so far');
  await until(() => held.length === 4);
  await page.getByRole('link', { name: 'Indexes' }).click();
  await answer('Stay');
  await press(page, 'Stop');
  held.forEach((route) => route.continue());
  await see(page, 'Deleted 150 items. You stopped it, and items remain.');
  assert.equal(await left(), 1150);

  calls = 0;
  await empty((route) => (calls++ === 0 ? route.continue() : refuse(route, 'the cause')));
  await see(page, 'The deletion is incomplete: at least 25 items deleted.');
  await see(page, 'the cause');
  assert.equal(await left(), 1125);

  await empty((route, { RequestItems }) => route.fulfill({ json: { UnprocessedItems: RequestItems } }));
  await see(page, 'The server left 25 items unprocessed 7 times in a row');

  calls = 0;
  await empty((route, { RequestItems }) =>
    calls++ < 3 ? route.fulfill({ json: { UnprocessedItems: RequestItems } }) : route.continue(),
  );
  await see(page, 'Deleted 1,125 items. The table is empty.');
  assert.deepEqual([await left(), (await described('emptied')).TableId], [0, TableId]);
});

test('the actions of a backup are within a phone', async () => {
  await api('CreateBackup', { TableName: 'emptied', BackupName: 'a-backup-with-a-long-name-of-many-words' });
  await page.setViewportSize({ width: 400, height: 800 });
  await visit(page, 'backups');
  const { x, width } = await page.getByRole('button', { name: 'Delete' }).first().boundingBox();
  assert.ok(x + width <= 400);
});
