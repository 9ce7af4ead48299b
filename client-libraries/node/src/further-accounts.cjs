// The accounts of newAccount(), whose faults a failing test prints beside those of the file's account.

/** A report has so many. Jest and Vitest run five tests at once. */
const REPORTED_MAX = 10;

/**
 * @typedef {object} Further
 * @property {() => Promise<string>} report
 * @property {boolean} isDropped
 * @property {boolean} isOfFile made outside the hooks of a test: in beforeAll, or in a concurrent test of Jest
 */

/** @type {Map<string, Further>} */
const accounts = new Map();

/** The hooks keep this. */
const tests = { running: 0, currentName: () => '' };

/**
 * @param {string} key
 * @param {() => Promise<string>} report
 */
function add(key, report) {
  accounts.set(key, { report, isDropped: false, isOfFile: tests.running === 0 });
}

/**
 * The server forgets the faults of a dropped account, so their report stays here.
 * @param {string} key
 */
async function beforeDrop(key) {
  const account = accounts.get(key);
  if (account !== undefined) {
    const last = await account.report();
    Object.assign(account, { report: async () => last, isDropped: true });
    if (last === '') {
      accounts.delete(key);
    }
  }
}

/** @param {(account: Further) => boolean} test */
function forget(test) {
  accounts.forEach((account, key) => test(account) && accounts.delete(key));
}

/**
 * Returns the reports that are not empty. A test that fails has seldom dropped its account, so those that exist come first.
 * @param {(account: Further) => boolean} test
 */
async function reports(test) {
  const latestFirst = [...accounts].filter(([, account]) => test(account)).reverse();
  const all = [];
  for (const [key, account] of latestFirst.toSorted(([, a], [, b]) => +a.isDropped - +b.isDropped).slice(0, REPORTED_MAX)) {
    const report = await account.report();
    all.push(report && `In the account ${key}, of newAccount():\n${report}`);
  }
  return all.filter(Boolean);
}

module.exports = { add, beforeDrop, forget, reports, tests };
