// What runs before and after each test.
const { beginFaults, endFaults, renew, reportOf, variable } = require('./account.cjs');
const further = require('./further-accounts.cjs');
const { checkUnchanged } = require('./variables.cjs');

/**
 * @typedef {object} Settings
 * @property {string} variable the one that has the server's endpoint
 * @property {boolean} reset
 * @property {string} [faults]
 */

/**
 * A file of tests keeps one key, because an SDK's client reads the variables only once.
 * @param {Settings} settings
 * @param {string} testName
 */
async function beforeTest(settings, testName) {
  further.tests.running++;
  checkUnchanged();
  if (settings.reset) {
    await renew();
  }
  if (settings.faults) {
    await beginFaults(variable('STATOR_TEST_KEY'), settings.faults, testName);
  }
}

/**
 * @param {Settings} settings
 * @param {boolean} hasFailed
 */
async function afterTest(settings, hasFailed) {
  try {
    if (hasFailed) {
      const own = await reportOf(variable('STATOR_TEST_KEY'));
      show([own, ...(await further.reports((account) => !(account.isOfFile && account.isDropped)))]);
    }
  } finally {
    further.tests.running = Math.max(0, further.tests.running - 1);
    if (further.tests.running === 0) {
      further.forget((account) => !account.isOfFile);
      if (settings.reset || settings.faults) {
        await endFaults(Boolean(settings.faults));
      }
    }
  }
}

/** @param {boolean} hasFailed whether a test has failed that has had no hooks */
async function afterFile(hasFailed) {
  try {
    show(hasFailed ? await further.reports(() => true) : []);
  } finally {
    further.forget(() => true);
  }
}

/**
 * Adds the faults to the errors, where every reporter shows them.
 * @param {string[]} reports
 */
function show(reports) {
  const text = reports.filter(Boolean).join('\n');
  if (text !== '') {
    throw Object.assign(new Error(text), { stack: text });
  }
}

module.exports = { afterFile, afterTest, beforeTest };
