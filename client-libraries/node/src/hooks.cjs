// What runs before each test.
const { renew } = require('./account.cjs');
const { checkUnchanged } = require('./variables.cjs');

/**
 * @typedef {object} Settings
 * @property {string} variable the one that has the server's endpoint
 * @property {boolean} reset
 */

/** The server answers every call within half of it. */
const TIMEOUT_MILLIS = 60_000;

/**
 * A file of tests keeps one key, because an SDK's client reads the variables only once.
 * @param {Settings} settings
 * @param {(action: () => Promise<void>, timeoutMillis: number) => void} beforeEach
 */
function renewBeforeEach(settings, beforeEach) {
  beforeEach(async () => {
    checkUnchanged();
    if (settings.reset) {
      await renew();
    }
  }, TIMEOUT_MILLIS);
}

module.exports = { renewBeforeEach, TIMEOUT_MILLIS };
