// Points the AWS SDK of this process at the server.
const { newKey } = require('./account.cjs');

/** A worker that shares its modules among files of tests keeps their clients, and so it must keep the key. */
const KEY = Symbol.for('stator.key');

/**
 * The endpoint names the account too, so that a client with a made-up key has it.
 * @param {string} variable the one that has the server's endpoint
 * @param {string} [fixedKey] by default a random one
 */
function pointTo(variable, fixedKey) {
  const { env } = process;
  const server = env[variable];
  if (server === undefined) {
    throw new Error('stator: this worker has not inherited the variables of the process that has started the server.');
  }
  const lambda = env.AWS_ENDPOINT_URL_LAMBDA || env.AWS_ENDPOINT_URL;
  const hasOwnLambda = lambda && !lambda.startsWith(`${env.STATOR_TEST_ENDPOINT}/`);
  env.STATOR_TEST_ENDPOINT = server;
  env.AWS_REGION ||= env.AWS_DEFAULT_REGION || 'us-east-1';
  /** @type {{ [KEY]?: string }} */
  const kept = /** @type {object} */ (globalThis);
  const key = fixedKey ?? (kept[KEY] ??= newKey());
  env.STATOR_TEST_KEY = env.AWS_ACCESS_KEY_ID = key;
  env.AWS_SECRET_ACCESS_KEY = 'any';
  env.AWS_ENDPOINT_URL_DYNAMODB = env.AWS_ENDPOINT_URL_DYNAMODB_STREAMS = `${server}/${key}`;
  if (!hasOwnLambda) {
    env.AWS_ENDPOINT_URL_LAMBDA = `${server}/${key}`; // for the calls on triggers
  }
  // With these, the SDK would take another key or another endpoint.
  for (const name of ['AWS_PROFILE', 'AWS_SESSION_TOKEN']) {
    delete env[name];
  }
  env.AWS_IGNORE_CONFIGURED_ENDPOINT_URLS = 'false';
}

/**
 * With another endpoint, or the key of another account, the tests would share tables that nothing resets.
 * With a key of AWS, a client that ignores the endpoint would change real tables.
 */
function checkUnchanged() {
  const { env } = process;
  const changed = (/** @type {string} */ name) =>
    new Error(`stator: the tests have changed ${name}. Remove that line: Stator sets this variable.`);
  if (env.AWS_ENDPOINT_URL_DYNAMODB !== `${env.STATOR_TEST_ENDPOINT}/${env.STATOR_TEST_KEY}`) {
    throw changed('AWS_ENDPOINT_URL_DYNAMODB');
  }
  if (env.AWS_ACCESS_KEY_ID !== env.STATOR_TEST_KEY && /^([0-9]{12}|A[KS]IA\w{16}(?<!EXAMPLE))$/.test(env.AWS_ACCESS_KEY_ID ?? '')) {
    throw changed('AWS_ACCESS_KEY_ID');
  }
}

module.exports = { checkUnchanged, pointTo };
