// Jest runs this before each file of tests. It provides the module, also where the package is not installed.
const { afterEach, beforeEach, expect } = require('@jest/globals');
const { afterTest, beforeTest, TIMEOUT_MILLIS } = require('./hooks.cjs');

/** Jest tells no hook whether its test has failed. Its runner keeps that in a global state. */
function hasFailed() {
  const key = Object.getOwnPropertySymbols(globalThis).find((symbol) => symbol.description === 'JEST_STATE_SYMBOL');
  return key !== undefined && Reflect.get(globalThis, key).currentlyRunningTest?.errors.length > 0;
}

beforeEach(() => beforeTest(globalThis.statorSettings, expect.getState().currentTestName ?? ''), TIMEOUT_MILLIS);
afterEach(() => afterTest(hasFailed()), TIMEOUT_MILLIS);
