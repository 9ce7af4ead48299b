const { account } = require('stator-db/testing');
const { count, logIn } = require('./sessions.cjs');

test.each([1, 2, 3])('test %i begins with the seed', async () => {
  expect(await count()).toBe(1);
  await logIn('second');
  expect(await count()).toBe(2);
});

test('a session lasts an hour', async () => {
  await logIn('second');
  await account.setTime(new Date());
  await account.advanceTime(3000);
  expect(await count()).toBe(2);
  await account.advanceTime(600);
  expect(await count()).toBe(1);
});

test('a state comes back', async () => {
  await logIn('second');
  await account.saveState('two');
  await account.emptyTable('sessions');
  expect(await count()).toBe(0);
  await account.restoreState('two');
  expect(await count()).toBe(2);
  await account.deleteState('two');
  await expect(account.restoreState('two')).rejects.toThrow('has no saved state');
  await account.reset();
  expect(await count()).toBe(1);
});

test('a login is one write', async () => {
  await logIn('second');
  await expect(logIn('')).rejects.toThrow();
  expect(await account.requests()).toMatchObject([{ operation: 'PutItem', writeUnits: 1 }, { error: 'ValidationException' }]);
});
