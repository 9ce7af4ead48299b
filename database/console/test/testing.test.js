// What the console of `stator start` offers to a developer, in Chromium. ConsoleTest starts it in memory, with a seed.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { before, test } from 'node:test';
import { MARKUP } from './awkward.js';
import { api, createTable, editorText, press, see, SITE, TENANT, type, until, visit } from './browser.js';
import { closed, column, fill, page, putAll } from './data.js';

const NUMBERS = ['-1.5', '9', '10', `1${'0'.repeat(36)}1`, `1${'0'.repeat(36)}2`];
const IN_2100 = 4102488000;

const tables = async (key) => (await api('ListTables', {}, key)).TableNames;
const items = async (TableName) => (await api('Scan', { TableName, ConsistentRead: true })).Items;
const row = (name) => page.getByRole('row').filter({ has: page.getByText(name, { exact: true }) });

async function confirm(verb, word) {
  await fill({ 'To confirm': word });
  await press(page, verb);
}

async function tableOfNumbers(name) {
  await createTable(name, { id: 'S' });
  await putAll(name, [...NUMBERS.map((N, i) => ({ id: { S: `${i}` }, amount: { N } })), { id: { S: 'none' } }]);
  await visit(page, `tables/${name}`);
  await see(page, 'Items returned (6)');
}

before(() => createTable('of-the-tenant', { id: 'S' }, {}, TENANT));

test('a browser at / finds the tables, which it empties, deletes and resets', async () => {
  await api('StatorAdmin_20261221.ResetAccount', {});
  await createTable('one', { id: 'S' });
  await createTable('protected', { id: 'S' }, { DeletionProtectionEnabled: true });
  await createTable('two', { id: 'S' });
  await Promise.all(['one', 'two'].map((name) => putAll(name, [{ id: { S: 'a' } }])));
  await page.goto(SITE);
  await page.getByRole('heading', { name: 'Tables', level: 1 }).waitFor();

  await row('one').getByText('Empty').click();
  await confirm('Empty table', 'one');
  await see(page, 'Deleted 1 item. The table is empty.');
  assert.deepEqual([(await items('one')).length, (await items('two')).length], [0, 1]);

  await row('one').getByText('Delete').click();
  await confirm('Delete table', 'one');
  await see(page, '3 tables');
  await closed();

  await press(page, 'Empty all');
  await confirm('Empty all tables', 'all');
  await see(page, 'Deleted 2 items. The tables are empty.');
  assert.deepEqual([await items('seeded'), await items('two')], [[], []]);

  await press(page, 'Delete all');
  await confirm('Delete all tables', 'all');
  await see(page, 'Deleted 2 of 3 tables. protected: ');
  await press(page, 'Cancel');
  assert.deepEqual(await tables(), ['protected']);

  await press(page, 'Reset');
  await confirm('Reset account', 'reset');
  await until(async () => (await column(1)).join() === 'seeded');
  assert.deepEqual(await items('seeded'), [{ id: { S: 'first' } }]);
  assert.deepEqual(await tables(TENANT), ['of-the-tenant']);
});

test("the application's requests appear with their errors, as text", async () => {
  await api('StatorAdmin_20261221.ResetAccount', {});
  await visit(page, 'requests');
  await see(page, 'No request has arrived yet.');
  await api('PutItem', { TableName: 'seeded', Item: { id: { S: MARKUP } } });
  await assert.rejects(api('GetItem', { TableName: 'seeded', Key: { wrong: { S: MARKUP } } }));
  await api('DescribeLimits', {}, TENANT);
  await until(async () => (await column(1)).join() === 'GetItem,PutItem');
  assert.deepEqual(await column(6), ['0', '1']);

  await fill({ 'Only errors': true });
  assert.deepEqual(await column(1), ['GetItem']);
  await press(page, 'GetItem');
  await page.getByRole('dialog').getByText('does not match the schema').waitFor();
  assert.deepEqual(JSON.parse(await page.locator('pre').textContent()).Key, { wrong: { S: MARKUP } });
  assert.equal(await page.locator('main img, main script').count(), 0);
  await press(page, 'Close');

  await api('StatorAdmin_20261221.ResetAccount', {});
  await see(page, 'None of these requests has failed.');
  await fill({ 'Only errors': false, 'All accounts': true });
  await row('DescribeLimits').getByText('000000000002').waitFor();
});

test("a request's fault is shown with its advice", async () => {
  await api('StatorAdmin_20261221.ResetAccount', {});
  await api('StatorAdmin_20261221.InjectFault', { Kind: 'slow-answer', Operation: 'DescribeTable', Millis: 1 });
  await api('DescribeTable', { TableName: 'seeded' });
  await visit(page, 'requests');
  await page.getByRole('row').filter({ hasText: 'slow-answer' }).getByRole('button').click();
  await page.getByRole('dialog').getByText('The answer came 1 ms late. Allow for slow answers.').waitFor();
  await press(page, 'Close');
});

test('a page of items is sorted exactly, and its columns are chosen', async () => {
  await tableOfNumbers('sorted');
  await press(page, 'amount');
  assert.deepEqual(await column(3), [...NUMBERS, '']);
  await press(page, 'amount ↑');
  assert.deepEqual(await column(3), [...NUMBERS.toReversed(), '']);
  await press(page, 'Choose columns');
  await page.getByRole('dialog').getByLabel('id', { exact: true }).uncheck();
  await press(page, 'Close');
  assert.deepEqual(await column(2), [...NUMBERS.toReversed(), '']);
});

test('a filter takes the type of its attribute, and its result is exported', async () => {
  await tableOfNumbers('filtered');
  await press(page, 'Add filter');
  await fill({ Attribute: 'amount', Condition: 'Less than', Value: '10' });
  await press(page, 'Run');
  await see(page, 'Items returned (2)');
  await press(page, 'Export');
  const [download] = await Promise.all([page.waitForEvent('download'), press(page, 'Export JSON Lines')]);
  const lines = (await readFile(await download.path(), 'utf8')).trim().split('\n');
  assert.deepEqual(lines.map((line) => JSON.parse(line).Item.amount.N).sort(), ['-1.5', '9']);

  await fill({ Type: 'String' });
  await press(page, 'Run');
  await see(page, 'the filter compares amount as String');
});

test('a time to live has its date beside it', async () => {
  await createTable('expiring', { id: 'S' });
  const TimeToLiveSpecification = { AttributeName: 'expires', Enabled: true };
  await api('UpdateTimeToLive', { TableName: 'expiring', TimeToLiveSpecification });
  await putAll('expiring', [{ id: { S: 'a' }, expires: { N: `${IN_2100}` }, other: { N: `${IN_2100}` } }]);
  await visit(page, 'tables/expiring');
  await see(page, /^2100-01-0[12] /);
  assert.deepEqual(await column(4), [`${IN_2100}`]);
});

test('a typed value within plain JSON is refused, and a map that looks like one keeps its type', async () => {
  await createTable('mixed', { id: 'S' });
  await visit(page, 'tables/mixed/items?item=new');
  await type(page, '{"id": "a", "tags": {"SS": ["x"]}}');
  await press(page, 'Save');
  await see(page, '"tags" has DynamoDB JSON in it');
  const Item = { id: { S: 'a' }, tags: { M: { SS: { L: [{ S: 'x' }] } } } };
  await type(page, JSON.stringify(Item));
  await press(page, 'Save');
  await see(page, 'The item is created');
  await press(page, 'Open');
  assert.deepEqual(JSON.parse(await editorText(page)), Item);
  await press(page, 'Cancel');
});

test('PartiQL takes parameters, and runs several statements until one fails', async () => {
  await createTable('stated', { id: 'S' });
  const insert = `INSERT INTO stated VALUE {'id': ?, 'note': 'a;b?'}`;
  await visit(page, 'partiql');
  await type(page, `${insert}; -- ; ?\n${insert};\n${insert};\n${insert}`);
  await fill({ Parameters: '["a", "b", "a"]' });
  await press(page, 'Run');
  await see(page, '4 parameters, not 3');
  await fill({ Parameters: '["a", "b", "a", "c"]' });
  await press(page, 'Run');
  await see(page, 'Statement 3 of 4 has failed');
  assert.deepEqual((await items('stated')).map(({ id, note }) => id.S + note.S).sort(), ['aa;b?', 'ba;b?']);

  await type(page, 'SELECT * FROM stated LIMIT 5');
  await press(page, 'Run');
  await see(page, 'has no LIMIT');
  await type(page, 'SELECT * FROM stated WHERE id = ?');
  await fill({ Parameters: '["b"]' });
  await press(page, 'Run');
  await see(page, 'Items returned (1)');
  await press(page, 'Copy as code');
  await see(page, `--parameters '[{"S": "b"}]'`);
  await press(page, 'Close');

  await type(page, `DELETE FROM stated WHERE id = 'a'; AND note = 'another'`);
  await press(page, 'Run');
  await see(page, 'Statement 2 does not begin with');
  const statement = `SELECT * FROM stated; DELETE FROM stated WHERE id = 'a'`;
  await visit(page, `partiql?${new URLSearchParams({ statement })}`);
  await see(page, 'It has more than one statement');
  assert.notEqual(await editorText(page), statement);
  assert.equal((await items('stated')).length, 2);
});

test('a pasted vector is searched for, with a filter', async () => {
  const index = {
    IndexName: 'near',
    VectorAttribute: { AttributeName: 'at' },
    Dimensions: 2,
    DistanceFunction: 'EUCLIDEAN',
    SearchSchema: [{ AttributeName: 'year', SearchSchemaElementType: 'INLINE_FILTER' }],
    Projection: { ProjectionType: 'KEYS_ONLY' },
  };
  const AttributeDefinitions = [
    { AttributeName: 'id', AttributeType: 'S' },
    { AttributeName: 'year', AttributeType: 'N' },
  ];
  await createTable('points', { id: 'S' }, { VectorIndexes: [index], AttributeDefinitions });
  const point = (id, x) => ({ id: { S: id }, at: { L: [{ N: `${x}` }, { N: '0' }] }, year: { N: `${x % 2}` } });
  await putAll('points', [...'abc'].map(point));
  await visit(page, 'tables/points');
  await page.getByRole('link', { name: 'Search vectors' }).click();
  const search = (values) => fill(values).then(() => press(page, 'Search'));
  await search({ '2 numbers': '[1, 2, 3]' });
  await see(page, 'The vector has 3 numbers, and the index needs 2.');
  await search({ '2 numbers': '[5, 0]' });
  await until(async () => (await column(3)).join('') === 'cba');
  await search({ 'year equals': '0' });
  await until(async () => (await column(3)).join('') === 'ca');
});

test("an import's advice names the field of the form", async () => {
  await createTable('imported', { id: 'S' });
  await visit(page, 'tables/imported/files');
  const buffer = Buffer.from('id,price\na,1\nb,2\nc,3\nd,null\n');
  await page.getByLabel('File', { exact: true }).setInputFiles({ name: 'a.csv', mimeType: 'text/csv', buffer });
  await see(page, 'the attribute type price:N');
});
