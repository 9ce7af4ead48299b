// The calls for tests. CommonJS, because Jest loads it; without fetch, because jsdom has none.
const { execFileSync } = require('node:child_process');
const { randomInt } = require('node:crypto');
const { request } = require('node:http');
const { setTimeout: sleep } = require('node:timers/promises');
const further = require('./further-accounts.cjs');

/** @typedef {import('./types/testing.cjs').Account} Account */

/** The server answers every call within half of it. */
const TIMEOUT_MILLIS = 60_000;

/** A server that a busy machine has paused ends its refusal with these words. */
const NOTHING_DONE = 'Nothing was done; try again.';
const ATTEMPTS_MAX = 10;

/** The attempts must outlast the 2 seconds for which such a server may refuse. */
const RETRY_MILLIS = 300;

const TEST_NAME_LENGTH_MAX = 1000;

/** Whether the code of the tests has given faults to the file's account. */
let hasFaults = false;

/** @param {string} name */
function variable(name) {
  const value = process.env[name];
  if (value === undefined) {
    throw new Error("stator: no server runs. Add withStator() to Jest's configuration, or stator() to Vitest's plugins.");
  }
  return value;
}

/**
 * @param {string} key
 * @param {string} operation
 * @param {object} members
 * @returns {Promise<any>}
 */
async function call(key, operation, members = {}) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await callOnce(key, operation, members);
    } catch (error) {
      if (attempt === ATTEMPTS_MAX || !String(error).includes(NOTHING_DONE)) {
        throw error;
      }
      await sleep(RETRY_MILLIS);
    }
  }
}

/**
 * @param {string} key
 * @param {string} operation
 * @param {object} members
 * @returns {Promise<any>}
 */
function callOnce(key, operation, members) {
  const headers = {
    'Content-Type': 'application/json',
    'X-Amz-Target': `StatorAdmin_20261221.${operation}`,
    'X-Stator-Access-Key': key,
  };
  return new Promise((resolve, reject) => {
    const fail = (/** @type {string} */ why) => reject(new Error(`stator: ${operation} has failed: ${why}`));
    request(variable('STATOR_TEST_ENDPOINT'), { method: 'POST', headers, agent: false }, (response) => {
      let text = '';
      response.setEncoding('utf8');
      response.on('data', (more) => (text += more));
      response.on('error', (error) => fail(error.message));
      response.on('end', () => (response.statusCode === 200 ? resolve(JSON.parse(text)) : fail(text)));
    })
      .on('error', (error) => fail(error.message))
      .end(JSON.stringify(members));
  });
}

/**
 * @param {string} key
 * @returns {Promise<import('./types/testing.cjs').RecordedRequest[]>}
 */
async function requestsOf(key) {
  const all = [];
  let page = { Last: 0, More: true, Incomplete: false, Requests: /** @type {any[]} */ ([]) };
  while (page.More) {
    page = await call(key, 'GetRequests', { After: page.Last });
    if (page.Incomplete) {
      throw new Error('stator: some requests are gone: the server keeps the last 10,000 of all tests, within 16 MiB.');
    }
    all.push(...page.Requests);
  }
  return all.map((each) => ({
    time: new Date(each.Time),
    region: each.Region,
    operation: each.Operation,
    body: each.Body,
    truncated: each.Truncated,
    status: each.Status,
    error: each.Error,
    message: each.Message,
    readUnits: each.ReadUnits,
    writeUnits: each.WriteUnits,
    faults: each.Faults.map((/** @type {any} */ it) => ({ kind: it.Kind, description: it.Description, advice: it.Advice })),
  }));
}

/** @param {import('./types/testing.cjs').FaultOptions} options */
function membersOf({ operation, table, times, millis, ...others }) {
  const unknown = Object.keys(others).at(0);
  if (unknown !== undefined) {
    throw new Error(`stator: a fault has no option '${unknown}'. The options are operation, table, times and millis.`);
  }
  return { Operation: operation, TableName: table, Times: times, Millis: millis };
}

/**
 * @param {() => string} key
 * @returns {Account}
 */
function accountOf(key) {
  const send = async (/** @type {string} */ operation, members = {}) => void (await call(key(), operation, members));
  const sendFault = (/** @type {string} */ operation, /** @type {object} */ members) => {
    hasFaults ||= key() === process.env.STATOR_TEST_KEY;
    return send(operation, members);
  };
  return {
    get config() {
      return {
        endpoint: `${variable('STATOR_TEST_ENDPOINT')}/${key()}`,
        region: variable('AWS_REGION'),
        credentials: { accessKeyId: key(), secretAccessKey: 'any' },
      };
    },
    reset: () => send('ResetAccount'),
    drop: () => send('DropAccount'),
    saveState: (name) => send('SaveState', { Name: name }),
    restoreState: (name) => send('RestoreState', { Name: name }),
    deleteState: (name) => send('DeleteState', { Name: name }),
    emptyTable: (table) => send('EmptyTable', { TableName: table }),
    setTime: (time) => send('SetTime', { Time: time.toISOString() }),
    advanceTime: (seconds) => send('SetTime', { AdvanceSeconds: seconds }),
    requests: () => requestsOf(key()),
    setFaults: (faults) => sendFault('SetFaults', { Faults: faults }),
    injectFault: (kind, options = {}) => sendFault('InjectFault', { Kind: kind, ...membersOf(options) }),
    pauseIndex: (table, index) => sendFault('PauseIndex', { TableName: table, IndexName: index }),
    resumeIndex: (table, index) => send('ResumeIndex', { TableName: table, IndexName: index }),
  };
}

/** Workers do not know of each other, so a key is random. */
function newKey() {
  return String(randomInt(10 ** 11, 10 ** 12));
}

function newAccount() {
  const key = newKey();
  const faults = process.env.STATOR_TEST_FAULTS;
  if (faults) {
    // The test's first request must find the faults set, and only another process can be awaited without a promise.
    const script = 'require(process.argv[1]).beginFaults(...JSON.parse(process.argv[2]))';
    const values = JSON.stringify([key, faults, further.tests.currentName().slice(0, TEST_NAME_LENGTH_MAX)]);
    execFileSync(process.execPath, ['-e', script, __filename, values], { env: process.env, stdio: 'pipe', timeout: TIMEOUT_MILLIS });
  }
  further.add(key, () => reportOf(key));
  const made = accountOf(() => key);
  const { drop } = made;
  made.drop = () => further.beforeDrop(key).finally(drop);
  return made;
}

const account = accountOf(() => variable('STATOR_TEST_KEY'));

/** Makes the account new for the next test. Unlike a reset, it loads the seed only if that test sends a request. */
async function renew() {
  await call(variable('STATOR_TEST_KEY'), 'DropAccount', { KeepStates: true });
}

/**
 * Gives an account the faults of the configuration.
 * @param {string} key
 * @param {string} faults
 * @param {string} testName
 */
async function beginFaults(key, faults, testName) {
  await call(key, 'SetFaults', { Faults: `none,${faults}`, TestName: testName.slice(0, TEST_NAME_LENGTH_MAX) });
}

/**
 * Keeps a test's faults from the beforeAll and afterAll that follow it.
 * @param {boolean} isConfigured whether the configuration has faults
 */
async function endFaults(isConfigured) {
  if (isConfigured || hasFaults) {
    hasFaults = false;
    await call(variable('STATOR_TEST_KEY'), 'SetFaults', { Faults: 'none', Clear: true });
  }
}

/**
 * @param {string} key
 * @returns {Promise<string>} empty if the account has had no fault
 */
async function reportOf(key) {
  return (await call(key, 'GetFaultReport')).Lines.join('\n');
}

module.exports = { account, beginFaults, endFaults, newAccount, newKey, renew, reportOf, TIMEOUT_MILLIS, variable };
