// Jest runs this before each file of tests. It provides the module, also where the package is not installed.
const { afterAll, afterEach, beforeEach, expect } = require('@jest/globals');
const { TIMEOUT_MILLIS } = require('./account.cjs');
const { tests } = require('./further-accounts.cjs');
const { afterFile, afterTest, beforeTest } = require('./hooks.cjs');

/** Jest tells no hook whether its test has failed. Its runner keeps that in a global state. */
function state() {
  const key = Object.getOwnPropertySymbols(globalThis).find((symbol) => symbol.description === 'JEST_STATE_SYMBOL');
  return key === undefined ? {} : Reflect.get(globalThis, key);
}

/** Jest runs no beforeEach and afterEach for a concurrent test. */
function hasFailedConcurrently(block) {
  return block?.children?.some(hasFailedConcurrently) ?? Boolean(block?.concurrent && block.errors.length > 0);
}

tests.currentName = () => expect.getState().currentConcurrentTestName?.() ?? expect.getState().currentTestName ?? '';
beforeEach(() => beforeTest(globalThis.statorSettings, expect.getState().currentTestName ?? ''), TIMEOUT_MILLIS);
afterEach(() => afterTest(globalThis.statorSettings, state().currentlyRunningTest?.errors.length > 0), TIMEOUT_MILLIS);
afterAll(() => afterFile(hasFailedConcurrently(state().rootDescribeBlock)), TIMEOUT_MILLIS);
