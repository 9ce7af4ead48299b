// Points the AWS SDK of this process at the server.
const { newAccount } = require('./account.cjs');

/** A worker that shares its modules among files of tests keeps their clients, and so it must keep the key. */
const KEY = Symbol.for('stator.credentials');

/** @param {string} variable the one that has the server's endpoint */
function pointTo(variable) {
  const { env } = process;
  const endpoint = env[variable];
  if (endpoint === undefined) {
    throw new Error('stator: this worker has not inherited the variables of the process that has started the server.');
  }
  const lambda = env.AWS_ENDPOINT_URL_LAMBDA || env.AWS_ENDPOINT_URL;
  if (!lambda || lambda === env.STATOR_TEST_ENDPOINT) {
    env.AWS_ENDPOINT_URL_LAMBDA = endpoint; // for the calls on triggers, unless the project has its own Lambda
  }
  env.STATOR_TEST_ENDPOINT = env.AWS_ENDPOINT_URL_DYNAMODB = env.AWS_ENDPOINT_URL_DYNAMODB_STREAMS = endpoint;
  env.AWS_REGION ||= env.AWS_DEFAULT_REGION || 'us-east-1';
  /** @type {{ [KEY]?: { accessKeyId: string, secretAccessKey: string } }} */
  const kept = /** @type {object} */ (globalThis);
  const { accessKeyId, secretAccessKey } = (kept[KEY] ??= newAccount().config.credentials);
  env.STATOR_TEST_KEY = env.AWS_ACCESS_KEY_ID = accessKeyId;
  env.AWS_SECRET_ACCESS_KEY = secretAccessKey;
  // With these, the SDK would take another key or another endpoint.
  for (const name of ['AWS_PROFILE', 'AWS_SESSION_TOKEN']) {
    delete env[name];
  }
  env.AWS_IGNORE_CONFIGURED_ENDPOINT_URLS = 'false';
}

/** With another key, the tests would share an account that nothing resets. */
function checkUnchanged() {
  const { env } = process;
  const expected = { AWS_ACCESS_KEY_ID: env.STATOR_TEST_KEY, AWS_ENDPOINT_URL_DYNAMODB: env.STATOR_TEST_ENDPOINT };
  for (const [name, value] of Object.entries(expected)) {
    if (env[name] !== value) {
      throw new Error(`stator: the tests have changed ${name}. Remove that line: Stator sets this variable.`);
    }
  }
}

module.exports = { checkUnchanged, pointTo };
