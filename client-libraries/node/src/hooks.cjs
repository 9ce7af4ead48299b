// Prepares one file of tests.
const { account } = require('./account.cjs');
const { checkUnchanged, pointTo } = require('./variables.cjs');

/**
 * @typedef {object} Settings
 * @property {string} variable the one that has the server's endpoint
 * @property {boolean} reset
 */

/** @typedef {(action: () => Promise<void>, timeoutMillis: number) => void} Hook */

/** The server answers every call within half of it. */
const TIMEOUT_MILLIS = 60_000;

/**
 * The file keeps one key, because an SDK's client reads the variables only once. Dropping the account makes it new.
 * @param {Settings} settings
 * @param {{ beforeEach: Hook, afterAll: Hook }} hooks
 */
function prepare(settings, hooks) {
  pointTo(settings.variable);
  hooks.beforeEach(async () => {
    checkUnchanged();
    if (settings.reset) {
      await account.drop();
    }
  }, TIMEOUT_MILLIS);
  hooks.afterAll(() => account.drop(), TIMEOUT_MILLIS);
}

module.exports = { prepare };
