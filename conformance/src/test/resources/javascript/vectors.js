// Vector indexes through the AWS SDK for JavaScript v3. The arguments are the endpoint and the directory of its buckets.
// The messages are those of DynamoDB's guide, and those that others have captured from the service in 2026.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { DynamoDB } from '@aws-sdk/client-dynamodb';

const [endpoint, buckets] = process.argv.slice(2);
const db = new DynamoDB({ endpoint, region: 'us-east-1', credentials: { accessKeyId: 'any', secretAccessKey: 'any' } });
process.on('exit', (code) => code === 0 && console.log('all checks passed'));

const PATIENCE_MILLIS = 30_000;
const TableName = 'vectors';
const TYPES = { id: 'S', tenant: 'S', color: 'S', price: 'N', tag: 'B' };

const S = (text) => ({ S: text });
const N = (number) => ({ N: String(number) });
const B = (byte) => ({ B: Uint8Array.of(byte) });
const vector = (numbers) => ({ L: numbers.map(N) });
const numbersOf = ({ L }) => L.map((each) => Math.fround(Number(each.N)));
const times = (length, make) => Array.from({ length }, (_, i) => make(i));

let seed = 1;
const randomNumbers = (length) => times(length, () => (((seed = (seed * 48271) % 2147483647) % 20001) - 10000) / 1000);

const dot = (a, b) => a.reduce((sum, each, i) => sum + each * b[i], 0);
const SCORES = {
  COSINE: (a, b) => 1 - dot(a, b) / Math.sqrt(dot(a, a) * dot(b, b)),
  EUCLIDEAN: (a, b) => Math.hypot(...a.map((each, i) => each - b[i])),
  DOT_PRODUCT: dot,
};

const index = (IndexName, more) => ({
  IndexName,
  VectorAttribute: { AttributeName: 'v' },
  Dimensions: 3,
  DistanceFunction: 'EUCLIDEAN',
  Projection: { ProjectionType: 'ALL' },
  ...more,
});
const schema = (...names) =>
  names.map((AttributeName) => ({
    AttributeName,
    SearchSchemaElementType: AttributeName === 'tenant' ? 'HASH' : 'INLINE_FILTER',
  }));
const defined = (names) => [...new Set(names)].map((name) => ({ AttributeName: name, AttributeType: TYPES[name] }));
const definition = (name, VectorIndexes) => ({
  TableName: name,
  BillingMode: 'PAY_PER_REQUEST',
  KeySchema: [{ AttributeName: 'id', KeyType: 'HASH' }],
  AttributeDefinitions: defined([
    'id',
    ...(VectorIndexes ?? []).flatMap((each) => each.SearchSchema ?? []).map((each) => each.AttributeName),
  ]),
  VectorIndexes,
});

const COSINE = index('cosine', { DistanceFunction: 'COSINE' });
const EUCLIDEAN = index('euclidean', { Projection: { ProjectionType: 'KEYS_ONLY' } });
const PRODUCT = index('product', {
  DistanceFunction: 'DOT_PRODUCT',
  Projection: { ProjectionType: 'INCLUDE', NonKeyAttributes: ['title'] },
});
const TENANTS = index('tenants', {
  SearchSchema: schema('tenant', 'color', 'price', 'tag'),
  Projection: { ProjectionType: 'KEYS_ONLY' },
});
const INDEXES = [COSINE, EUCLIDEAN, PRODUCT, TENANTS];
const ITEMS = times(150, (i) => ({
  id: S(`item-${i}`),
  title: S(`title ${i}`),
  tag: B(i % 5),
  ...(i % 17 < 16 && { v: vector(i === 0 ? [1, 0.5, 16777217] : randomNumbers(3)) }),
  ...(i % 13 < 12 && { tenant: S(i % 2 ? 'theirs' : 'ours') }),
  ...(i % 7 < 6 && { color: S(['red', 'green', 'blue'][i % 3]) }),
  ...(i % 11 < 10 && { price: N(i) }),
}));

async function eventually(check) {
  for (const deadline = Date.now() + PATIENCE_MILLIS; Date.now() < deadline; await setTimeout(25)) {
    try {
      return await check();
    } catch (error) {
      if (!(error instanceof assert.AssertionError)) {
        throw error;
      }
    }
  }
  return check();
}

const settled = (name) =>
  eventually(async () => {
    const { Table } = await db.describeTable({ TableName: name });
    assert.equal(Table.TableStatus, 'ACTIVE');
    Table.VectorIndexes?.forEach((each) => assert.equal(each.IndexStatus, 'ACTIVE'));
    return Table;
  });

async function create(name, indexes, items = []) {
  await db.createTable(definition(name, indexes));
  await settled(name);
  const open = items.map((Item) => ({ PutRequest: { Item } }));
  while (open.length > 0) {
    const { UnprocessedItems } = await db.batchWriteItem({ RequestItems: { [name]: open.splice(0, 25) } });
    open.push(...(UnprocessedItems?.[name] ?? []));
  }
}

const search = ({ IndexName }, more) =>
  db.searchVectors({ TableName, IndexName, SearchVector: [1, 2, 3].map(N), TopK: 100, ...more });

const VALUES = {
  ':ours': S('ours'),
  ':red': S('red'),
  ':blue': S('blue'),
  ':20': N(20),
  ':60': N(60),
  ':almost20': N('20.000000000000000000000001'),
  ':tag': B(1),
};
const where = (expression) => ({
  SearchConditionExpression: expression,
  ExpressionAttributeValues: Object.fromEntries(expression.match(/:\w+/g).map((name) => [name, VALUES[name]])),
});
const OURS = where('tenant = :ours');

/** Waits until a search equals brute force, but for ties and rounding. With a HASH attribute, it searches our tenant. */
function assertExact(searched, items, more) {
  const request = {
    SearchVector: randomNumbers(searched.Dimensions).map(N),
    TopK: 100,
    ...(searched.SearchSchema && OURS),
    ...more,
  };
  const sought = numbersOf({ L: request.SearchVector });
  const scores = new Map(
    items
      .filter((item) => item.v && (!searched.SearchSchema || item.tenant?.S === 'ours'))
      .map((item) => [item.id.S, SCORES[searched.DistanceFunction](sought, numbersOf(item.v))]),
  );
  const sign = searched.DistanceFunction === 'DOT_PRODUCT' ? -1 : 1;
  const best = [...scores.values()].sort((a, b) => sign * (a - b)).slice(0, request.TopK);
  const subject = `${request.TableName ?? TableName} ${searched.IndexName} ${request.SearchConditionExpression ?? ''}`;
  return eventually(async () => {
    const { SearchResults } = await search(searched, request);
    const distinct = new Set(SearchResults.map(({ Item }) => Item.id.S)).size;
    assert.deepEqual([subject, SearchResults.length, distinct], [subject, best.length, best.length]);
    SearchResults.forEach(({ Item, Score }, rank) => {
      for (const expected of [best[rank], scores.get(Item.id.S)]) {
        const tolerance = 1e-4 * Math.max(0.1, Math.abs(expected));
        assert.ok(Math.abs(Score - expected) <= tolerance, `${subject}: ${Item.id.S} has ${Score}, not ${expected}`);
      }
    });
  });
}

function assertDefinitions(described = [], expected) {
  const members = [...Object.keys(COSINE), 'SearchSchema'];
  const byName = (all) => new Map(all.map((each) => [each.IndexName, members.map((member) => each[member])]));
  assert.deepEqual(byName(described), byName(expected));
}

async function assertTable(name, indexes, items) {
  const table = await settled(name);
  assertDefinitions(table.VectorIndexes, indexes);
  assert.equal(table.GlobalSecondaryIndexes, undefined);
  assert.deepEqual(new Set(table.AttributeDefinitions), new Set(definition(name, indexes).AttributeDefinitions));
  for (const each of indexes) {
    await assertExact(each, items, { TableName: name });
  }
}

/** Checks the message only if it is given: not all of the service's are known. */
const refused = (call, message) => assert.rejects(call, { name: 'ValidationException', ...(message && { message }) });

async function refusesEach(t, send, cases, prefix = '') {
  for (const [input, message] of cases) {
    await t.test(JSON.stringify(input).slice(0, 100), () => refused(send(input), message && prefix + message));
  }
}

await create(TableName, INDEXES, ITEMS);

test('DescribeTable lists vector indexes apart from global ones', async () => {
  await assertTable(TableName, INDEXES, ITEMS);
  const { TableArn, VectorIndexes } = await settled(TableName);
  for (const { IndexName, IndexArn, ItemCount, IndexSizeBytes, Backfilling } of VectorIndexes) {
    assert.equal(IndexArn, `${TableArn}/index/${IndexName}`);
    assert.ok(ItemCount >= 0 && IndexSizeBytes >= 0 && !Backfilling);
  }
  await assertExact(COSINE, ITEMS, { TableName: TableArn });
});

test('each distance ranks as brute force does', async () => {
  for (const each of INDEXES) {
    for (const TopK of [1, 10, 100]) {
      await assertExact(each, ITEMS, { TopK });
    }
  }
});

test('a full batch of 4,096 dimensions is searched', async () => {
  const indexes = [COSINE, EUCLIDEAN, PRODUCT].map((each) => ({ ...each, Dimensions: 4096 }));
  const items = times(25, (i) => ({ id: S(`wide-${i}`), v: vector(randomNumbers(4096)) }));
  await create('vectors-wide', indexes, items);
  await assertTable('vectors-wide', indexes, items);
});

test('the largest and the smallest floats have scores', async () => {
  const indexes = [COSINE, EUCLIDEAN, PRODUCT];
  const items = [3e38, -3e38, 1e-30].map((x) => ({ id: S(`${x}`), v: vector([x, x / 2, x]) }));
  await create('vectors-extreme', indexes, items);
  for (const each of indexes) {
    for (const { v } of items) {
      await assertExact(each, items, { TableName: 'vectors-extreme', SearchVector: v.L });
    }
  }
});

test('a condition filters before the best are chosen', async () => {
  const conditions = {
    'color = :red': ({ color }) => color === 'red',
    'color <> :red': ({ color }) => color !== 'red',
    'color IN (:red, :blue)': ({ color }) => color === 'red' || color === 'blue',
    'tag = :tag': ({ tag }) => tag === 1,
    'tag <> :tag': ({ tag }) => tag !== 1,
    'tag IN (:tag)': ({ tag }) => tag === 1,
    'price <> :20': ({ price }) => price !== 20,
    'price < :20': ({ price }) => price < 20,
    'price <= :20': ({ price }) => price <= 20,
    'price > :60': ({ price }) => price > 60,
    'price >= :60': ({ price }) => price >= 60,
    'price BETWEEN :20 AND :60': ({ price }) => price >= 20 && price <= 60,
    'NOT price < :60': ({ price }) => !(price < 60),
    'attribute_exists(color)': ({ color }) => color,
    'attribute_not_exists(color)': ({ color }) => !color,
    '(color = :red OR price > :60 AND NOT (tag = :tag))': ({ color, price, tag }) =>
      color === 'red' || (price > 60 && tag !== 1),
    'color = :red AND color = :blue': () => false,
    [times(49, () => 'price < :20').join(' AND ')]: ({ price }) => price < 20,
    // Numbers are compared as doubles.
    'price = :almost20': ({ price }) => price === 20,
    'price < :almost20': ({ price }) => price < 20,
    'price IN (:almost20, :60)': ({ price }) => price === 20 || price === 60,
  };
  for (const [condition, holds] of Object.entries(conditions)) {
    const items = ITEMS.filter(({ color, price, tag }) =>
      holds({ color: color?.S, price: Number(price?.N), tag: tag.B[0] }),
    );
    await assertExact(TENANTS, items, where(`tenant = :ours AND ${condition}`));
    await assertExact(TENANTS, items, {
      ...where(`${condition} AND #t = :ours`),
      ExpressionAttributeNames: { '#t': 'tenant' },
      TopK: 3,
    });
  }
});

test('a result has what the index projects, and the 32-bit vector only on request', async () => {
  const { id, v, title, ...searchable } = ITEMS[0];
  const first = async (searched, more) =>
    (await search(searched, { SearchVector: v.L, TopK: 1, ...more })).SearchResults[0].Item;
  assert.deepEqual(await first(COSINE), { id, title, ...searchable });
  assert.deepEqual(await first(EUCLIDEAN), { id });
  assert.deepEqual(await first(PRODUCT), { id, title });
  assert.deepEqual(await first(TENANTS, OURS), { id, ...searchable });
  assert.deepEqual(await first(PRODUCT, { ProjectionExpression: 'title, color' }), { title });
  const [one, half, rounded] = (await first(EUCLIDEAN, { ProjectionExpression: 'v' })).v.L;
  assert.deepEqual([one.N, half.N, Number(rounded.N)], ['1.0', '0.5', 16777216]);
  assert.deepEqual((await db.getItem({ TableName, Key: { id }, ConsistentRead: true })).Item, ITEMS[0]);
});

test('a search consumes bytes', async () => {
  assert.equal((await search(COSINE)).ConsumedCapacity, undefined);
  for (const ReturnConsumedCapacity of ['TOTAL', 'INDEXES']) {
    const { ConsumedCapacity } = await search(COSINE, { ReturnConsumedCapacity });
    assert.deepEqual(Object.keys(ConsumedCapacity), ['VectorSearchRequestBytes']);
    assert.ok(ConsumedCapacity.VectorSearchRequestBytes > 0);
  }
});

test('a write consumes the bytes of the entries that it changes', async () => {
  const name = 'vectors-metered';
  await create(name, [EUCLIDEAN, PRODUCT]);
  const put = async (x, title, ReturnConsumedCapacity = 'INDEXES') => {
    const Item = { id: S('a'), v: vector([x, 0, 0]), title: S(title) };
    return (await db.putItem({ TableName: name, Item, ReturnConsumedCapacity })).ConsumedCapacity;
  };
  const least = { VectorWriteRequestBytes: 1024 };
  const { CapacityUnits, GlobalSecondaryIndexes, VectorIndexes } = await put(1, 'short');
  assert.deepEqual([CapacityUnits, GlobalSecondaryIndexes], [1, undefined]);
  assert.deepEqual(VectorIndexes, { euclidean: least, product: least });
  assert.equal((await put(1, 'short')).VectorIndexes, undefined);
  const VectorWriteRequestBytes = ['id', 'a', 'v', 'title'].join('').length + 3 * 4 + 2000;
  assert.deepEqual((await put(1, 'x'.repeat(2000))).VectorIndexes, { product: { VectorWriteRequestBytes } });
  assert.equal((await put(2, 'short', 'TOTAL')).VectorIndexes, undefined);
});

test('every kind of write is validated, and reaches the index', async (t) => {
  const table = { TableName: 'vectors-written' };
  const update = ({ id, v, tenant, price }) => ({
    ...table,
    Key: { id },
    UpdateExpression: 'SET v = :v, tenant = :t, price = :p',
    ExpressionAttributeValues: { ':v': v, ':t': tenant, ':p': price },
  });
  const statement =
    (Statement) =>
    ({ id, v, tenant, price }) =>
      db.executeStatement({ Statement, Parameters: [v, tenant, price, id] });
  // A transaction may be cancelled instead of refused.
  const transact = (action) =>
    db.transactWriteItems({ TransactItems: [action] }).catch((error) => {
      const [reason] = error.CancellationReasons ?? [];
      throw reason?.Code === 'ValidationError' ? { name: 'ValidationException', message: reason.Message } : error;
    });
  const writes = {
    put: (Item) => db.putItem({ ...table, Item }),
    update: (item) => db.updateItem(update(item)),
    batch: (Item) => db.batchWriteItem({ RequestItems: { [table.TableName]: [{ PutRequest: { Item } }] } }),
    transactPut: (Item) => transact({ Put: { ...table, Item } }),
    transactUpdate: (item) => transact({ Update: update(item) }),
    INSERT: statement(`INSERT INTO "${table.TableName}" VALUE {'v': ?, 'tenant': ?, 'price': ?, 'id': ?}`),
    UPDATE: statement(`UPDATE "${table.TableName}" SET v = ? SET tenant = ? SET price = ? WHERE id = ?`),
  };
  const invalid = (text) => `One or more parameter values were invalid. ${text} IndexName: tenants`;
  const tooShort = invalid('Invalid size for parameter v, Expected: 3, Actual: 2');
  const faults = [
    [{ v: vector([1, 2]) }, tooShort],
    [
      { v: { L: [N(1), S('2'), N(3)] } },
      invalid('Invalid type for parameter v[1], Expected: 32-bit floating point number, Actual: S.'),
    ],
    [
      { v: { NS: ['1', '2', '3'] } },
      invalid('Invalid type for parameter v, Expected: 32-bit floating point number list'),
    ],
    [
      { v: vector([1, 1e39, 3]) },
      RegExp(
        invalid(
          String.raw`Invalid value for parameter v\[1], Value: \S+ is outside valid range \[-3.4028235E38, 3.4028235E38].`,
        ),
      ),
    ],
    [{ tenant: N(1) }, invalid("Attribute 'tenant' type mismatch. Expected: S, Actual: N.")],
    [{ price: S('1') }, invalid("Attribute 'price' type mismatch. Expected: N, Actual: S.")],
  ];
  await create(table.TableName, [TENANTS], [{ id: S('UPDATE') }]);
  const items = Object.keys(writes).map((kind) => ({
    id: S(kind),
    v: vector(randomNumbers(3)),
    tenant: S('ours'),
    price: N(1),
  }));
  for (const item of items) {
    await t.test(item.id.S, async () => {
      const read = async () => (await db.getItem({ ...table, Key: { id: item.id }, ConsistentRead: true })).Item;
      const before = await read();
      for (const [fault, message] of faults) {
        await refused(writes[item.id.S]({ ...item, ...fault }), message);
      }
      assert.deepEqual(await read(), before);
      await writes[item.id.S](item);
    });
  }
  await assertExact(TENANTS, items, table);

  const [deleted, emptied, moved, changed, ...others] = items;
  const change = ({ id }, UpdateExpression) => db.updateItem({ ...table, Key: { id }, UpdateExpression });
  await refused(change(changed, 'REMOVE v[0]'), tooShort);
  await db.deleteItem({ ...table, Key: { id: deleted.id } });
  await change(emptied, 'REMOVE v');
  await change(moved, 'SET tenant = id');
  await change(changed, 'SET v[0] = price');
  await assertExact(TENANTS, [{ ...changed, v: { L: changed.v.L.with(0, changed.price) } }, ...others], table);
});

test('a new index skips unfit items, and a deleted one validates no more', async () => {
  const table = { TableName: 'vectors-backfilled' };
  const unfit = [
    { v: vector([1, 2]) },
    { v: S('text') },
    { v: { B: new Uint8Array(12) } },
    { v: vector([1, 1e39, 3]) },
    { v: { L: [N(1), S('2'), N(3)] } },
    { tenant: N(1) },
    { price: S('1') },
  ].map((fault, i) => ({ ...ITEMS[2], id: S(`unfit-${i}`), ...fault }));
  await create(table.TableName, undefined, [...ITEMS, ...unfit]);
  const update = (VectorIndexUpdates, more) => db.updateTable({ ...table, VectorIndexUpdates, ...more });
  await assert.rejects(update([{ Create: COSINE }, { Create: PRODUCT }]), {
    name: 'LimitExceededException',
    message: 'Subscriber limit exceeded: Only 1 online index can be created or deleted simultaneously per table',
  });
  const created = await update([{ Create: TENANTS }], { AttributeDefinitions: defined(Object.keys(TYPES)) });
  assert.equal(created.TableDescription.VectorIndexes[0].IndexStatus, 'CREATING');
  const firstAnswer = await eventually(() =>
    search(TENANTS, { ...table, ...OURS }).catch((error) => {
      const isEarly = /^(Cannot search backfilling vector|The table does not have the specified) index: tenants$/;
      throw isEarly.test(error.message) ? new assert.AssertionError(error) : error;
    }),
  );
  assert.equal(firstAnswer.SearchResults.length, ITEMS.filter(({ v, tenant }) => v && tenant?.S === 'ours').length);
  await assertTable(table.TableName, [TENANTS], ITEMS);
  await refused(db.putItem({ ...table, Item: unfit[0] }));
  await db.deleteItem({ ...table, Key: { id: unfit[0].id } });

  const deleted = await update([{ Delete: { IndexName: 'tenants' } }]);
  assert.equal(deleted.TableDescription.VectorIndexes[0].IndexStatus, 'DELETING');
  await assertTable(table.TableName, []);
  await refused(search(TENANTS, { ...table, ...OURS }), 'The table does not have the specified index: tenants');
  await db.putItem({ ...table, Item: unfit[0] });
});

test('ImportTable fills vector indexes', async () => {
  const lines = ITEMS.map((item) => JSON.stringify({ Item: { ...item, tag: undefined } }));
  mkdirSync(`${buckets}/vectors`, { recursive: true });
  writeFileSync(`${buckets}/vectors/items.json`, lines.join('\n'));
  const indexes = [COSINE, TENANTS];
  const started = await db.importTable({
    S3BucketSource: { S3Bucket: 'vectors' },
    InputFormat: 'DYNAMODB_JSON',
    TableCreationParameters: definition('vectors-imported', indexes),
  });
  await eventually(async () => {
    const { ImportTableDescription: job } = await db.describeImport({
      ImportArn: started.ImportTableDescription.ImportArn,
    });
    assert.equal(job.ImportStatus, 'COMPLETED');
    assertDefinitions(job.TableCreationParameters.VectorIndexes, indexes);
  });
  await assertTable('vectors-imported', indexes, ITEMS);
});

const PROVISIONED = {
  BillingMode: 'PROVISIONED',
  ProvisionedThroughput: { ReadCapacityUnits: 5, WriteCapacityUnits: 5 },
};

async function assertRestores(prefix, restore) {
  for (const [i, VectorIndexOverride] of [undefined, [TENANTS], []].entries()) {
    await restore({ TargetTableName: `${prefix}-${i}`, VectorIndexOverride });
    await assertTable(`${prefix}-${i}`, VectorIndexOverride ?? INDEXES, ITEMS);
  }
  for (const wrong of [
    { VectorIndexOverride: [index('unknown')] },
    { VectorIndexOverride: [{ ...COSINE, Dimensions: 4 }] },
    { BillingModeOverride: 'PROVISIONED', ProvisionedThroughputOverride: PROVISIONED.ProvisionedThroughput },
  ]) {
    await refused(restore({ TargetTableName: `${prefix}-refused`, ...wrong }));
  }
}

test('a backup describes its vector indexes, and restores all, some or none', async () => {
  const { BackupArn } = (await db.createBackup({ TableName, BackupName: 'vectors' })).BackupDetails;
  const features = await eventually(async () => {
    const { BackupDescription } = await db.describeBackup({ BackupArn });
    assert.equal(BackupDescription.BackupDetails.BackupStatus, 'AVAILABLE');
    return BackupDescription.SourceTableFeatureDetails;
  });
  assertDefinitions(features.VectorIndexes, INDEXES);
  assert.equal(features.GlobalSecondaryIndexes, undefined);
  await assertRestores('vectors-backup', (request) => db.restoreTableFromBackup({ BackupArn, ...request }));
});

test('a point in time is restored with all, some or no vector indexes', async () => {
  await db.updateContinuousBackups({
    TableName,
    PointInTimeRecoverySpecification: { PointInTimeRecoveryEnabled: true },
  });
  await assertRestores('vectors-latest', (request) =>
    db.restoreTableToPointInTime({ SourceTableName: TableName, UseLatestRestorableTime: true, ...request }),
  );
});

test('wrong conditions are refused', async (t) => {
  const send = (condition) => search(TENANTS, condition ? where(condition) : {});
  const malformed = [
    ['begins_with(color, :red)', 'The function is not allowed in a search condition; function: begins_with'],
    ['size(color) = :20', 'The function is not allowed in a search condition; function: size'],
    ['color.shade = :red', 'SearchConditionExpression cannot have conditions on nested attributes'],
    [
      'tenant = :ours AND color = tag',
      'Invalid condition in SearchConditionExpression: Multiple attribute names used in one condition',
    ],
    [
      times(51, () => 'price < :20').join(' AND '),
      'The expression contains too many conditions; number of conditions: 51, maximum: 50',
    ],
    [
      'color IN (:red, tag)',
      'The IN operator list must contain only expression attribute values (:value), not attribute names',
    ],
    [
      'price BETWEEN :20 AND tag',
      'The BETWEEN operator bounds must be expression attribute values (:value), not attribute names',
    ],
  ];
  await refusesEach(t, send, malformed, 'Invalid SearchConditionExpression: ');
  const needsEquality = 'must use = on the HASH attribute, not inside OR or NOT; HASH attribute: tenant';
  const unfit = [
    ['', 'must be provided when SearchSchema has a HASH key'],
    ['title = :red', 'must have all HASH attributes in configured SearchSchema'],
    ['tenant <> :ours', needsEquality],
    ['NOT tenant = :ours', needsEquality],
    ['tenant = :ours OR color = :red', needsEquality],
    [
      'tenant = :ours AND tenant = :red',
      'must contain only one condition on the HASH attribute; to search more than one HASH value, make one SearchVectors call for each value',
    ],
    [
      'tenant = :ours AND title = :red',
      'must not contain any attributes that is not in SearchSchema. Invalid attribute: title',
    ],
    [
      'tenant = :ours AND color < :red',
      'allows this operator only on Number (N) attributes; operator: <, attribute: color, attribute type: S',
    ],
  ];
  await refusesEach(t, send, unfit, 'SearchConditionExpression ');
  await refusesEach(t, send, [
    [
      'tenant = :20',
      "Type of 'tenant' attribute in SearchConditionExpression (N) does not match type in search schema (S)",
    ],
    [
      'tenant = :ours AND price = :red',
      "Type of 'price' attribute in SearchConditionExpression (S) does not match type in search schema (N)",
    ],
    [`tenant = :ours AND price IN (${times(101, () => ':20')})`],
  ]);
});

test('wrong searches, and other reads of a vector index, are refused', async (t) => {
  const invalid =
    'Search vector contains invalid values. All values in the search vector must be a 32-bit floating-point number attribute';
  await refusesEach(t, (request) => search(COSINE, request), [
    [{ TopK: 101 }, "Provided TopK value '101' is out of valid range. The value must be between 1 and 100 inclusive"],
    [{ TopK: 0 }],
    [{ SearchVector: [] }],
    [{ SearchVector: [N(1), N(2)] }, 'Input search vector dimension 2 does not match vector index dimension 3'],
    [{ SearchVector: [N(1), S('2'), N(3)] }, invalid],
    [{ SearchVector: [N(1), N(1e39), N(3)] }, invalid],
    [{ IndexName: 'unknown' }, 'The table does not have the specified index: unknown'],
  ]);
  await assert.rejects(search(COSINE, { TableName: 'unknown' }), { name: 'ResourceNotFoundException' });
  const source = { TableName, IndexName: 'tenants' };
  const key = { KeyConditionExpression: 'tenant = :t', ExpressionAttributeValues: { ':t': S('ours') } };
  await refused(db.query({ ...source, ...key }), 'Query operation not supported on this index type.');
  await refused(db.scan(source), 'Scan operation not supported on this index type');
  await refused(db.executeStatement({ Statement: 'SELECT * FROM "vectors"."tenants"' }));
});

test('wrong definitions are refused', async (t) => {
  const prefix = 'One or more parameter values were invalid: ';
  const wider = index('wider', { Dimensions: 4 });
  const conflict =
    "Conflicting attribute definition for 'v'. All VectorIndexes on the same vector attribute must use the same dimensions.";
  const createTable = ({ indexes, ...more }) => db.createTable({ ...definition('vectors-refused', indexes), ...more });
  const tables = [
    [{ ...PROVISIONED, indexes: [COSINE] }, 'Vector indexes are only supported for PAY_PER_REQUEST tables'],
    [{ indexes: times(6, (i) => index(`index-${i}`)) }, 'VectorIndex count exceeds the per-table limit of 5'],
    [
      { indexes: [index('widest', { Dimensions: 4097 })] },
      'Number of dimensions must be between 1 and 4096 inclusive.',
    ],
    [
      { indexes: [TENANTS], AttributeDefinitions: defined(['id']) },
      'One element in SearchSchema is not defined in attribute definitions',
    ],
    [{ indexes: [] }, 'List of VectorIndexes is empty'],
    [
      { indexes: [index('twice', { SearchSchema: schema('tag', 'tag') })] },
      'SearchSchema contains a duplicate AttributeName',
    ],
    [{ indexes: [wider, COSINE] }, conflict],
    [{ indexes: [COSINE, COSINE] }],
  ];
  await refusesEach(t, createTable, tables, prefix);
  const updates = [
    [PROVISIONED, 'Tables with vector indexes must be in PAY_PER_REQUEST mode'],
    [{ VectorIndexUpdates: [{ Create: wider }] }, conflict],
    [{ VectorIndexUpdates: [{ Create: COSINE }] }],
  ];
  await refusesEach(t, (request) => db.updateTable({ TableName, ...request }), updates, prefix);
});
