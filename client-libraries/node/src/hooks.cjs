// Prepares one file of tests.
const { account, newAccount } = require('./account.cjs');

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
  const { env } = process;
  const endpoint = env[settings.variable];
  if (endpoint === undefined) {
    throw new Error('stator: this worker has not inherited the variables of the process that has started the server.');
  }
  for (const service of ['DYNAMODB', 'DYNAMODB_STREAMS']) {
    env[`AWS_ENDPOINT_URL_${service}`] = endpoint;
  }
  env.STATOR_TEST_ENDPOINT = endpoint;
  env.AWS_REGION ||= env.AWS_DEFAULT_REGION || 'us-east-1';
  const { accessKeyId, secretAccessKey } = newAccount().config.credentials;
  env.STATOR_TEST_KEY = env.AWS_ACCESS_KEY_ID = accessKeyId;
  env.AWS_SECRET_ACCESS_KEY = secretAccessKey;
  // With these, the SDK would take another key or another endpoint.
  for (const name of ['AWS_PROFILE', 'AWS_SESSION_TOKEN']) {
    delete env[name];
  }
  env.AWS_IGNORE_CONFIGURED_ENDPOINT_URLS = 'false';
  if (settings.reset) {
    hooks.beforeEach(() => account.drop(), TIMEOUT_MILLIS);
  }
  hooks.afterAll(() => account.drop(), TIMEOUT_MILLIS);
}

module.exports = { prepare };
