// What runs before and after each test.
const { beginFaults, faultReport, others, renew, variable } = require('./account.cjs');
const { checkUnchanged } = require('./variables.cjs');

/**
 * @typedef {object} Settings
 * @property {string} variable the one that has the server's endpoint
 * @property {boolean} reset
 * @property {string} [faults]
 */

/** The server answers every call within half of it. */
const TIMEOUT_MILLIS = 60_000;

let runningTests = 0;

/**
 * A file of tests keeps one key, because an SDK's client reads the variables only once.
 * @param {Settings} settings
 * @param {string} testName
 */
async function beforeTest(settings, testName) {
  runningTests++;
  checkUnchanged();
  if (settings.reset) {
    await renew();
  }
  if (settings.faults) {
    await beginFaults(variable('STATOR_TEST_KEY'), settings.faults, testName);
  }
}

/**
 * Adds the faults to the errors of a test that has failed, where every reporter shows them.
 * @param {boolean} hasFailed
 */
async function afterTest(hasFailed) {
  const report = hasFailed ? await faultReport() : '';
  if (--runningTests <= 0) {
    runningTests = 0;
    others.clear();
  }
  if (report !== '') {
    throw Object.assign(new Error(report), { stack: report });
  }
}

module.exports = { afterTest, beforeTest, TIMEOUT_MILLIS };
