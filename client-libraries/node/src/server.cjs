// Starts the server of a test run. CommonJS, because Jest's configuration may be.
const { spawn } = require('node:child_process');
const { createHash } = require('node:crypto');
const { resolve } = require('node:path');
const { createInterface } = require('node:readline');
const { pointTo } = require('./variables.cjs');

/**
 * Starts a server, unless this run has one with these flags. Its endpoint goes into a variable, which workers inherit.
 * @param {import('./types/testing.cjs').Options} options
 * @param {string} directory the one that the seed is relative to
 * @returns {Promise<import('./hooks.cjs').Settings>} the same in each run, so that Jest's cache stays valid
 */
async function serve(options, directory) {
  const unknown = Object.keys(options).find((name) => !['seed', 'flags', 'reset', 'faults'].includes(name));
  if (unknown !== undefined) {
    throw new Error(`stator: there is no option '${unknown}'. The options are seed, flags, reset and faults.`);
  }
  const flags = flagsOf(options, directory);
  const variable = `STATOR_TEST_${createHash('sha256').update(JSON.stringify(flags)).digest('hex').slice(0, 16)}`;
  process.env[variable] ??= await start(flags);
  pointTo(variable); // A global set-up runs in this process, and must not reach AWS.
  return { variable, reset: options.reset ?? true, faults: options.faults };
}

/**
 * @param {import('./types/testing.cjs').Options} options
 * @param {string} directory
 */
function flagsOf({ seed, flags = [] }, directory) {
  const hasOrigins = flags.some((flag) => flag.startsWith('--allowed-origins'));
  return [
    ...['--in-memory', '--host=127.0.0.1', '--port=0', '--json', '--stop-on-eof'],
    ...(hasOrigins ? [] : ['--allowed-origins=localhost']), // the origin of jsdom
    ...(seed === undefined ? [] : [`--seed=${resolve(directory, seed)}`, '--seed-each-account']),
    ...flags,
  ];
}

/**
 * The server ends with its standard input, which the system closes however this process ends.
 * @param {string[]} flags
 * @returns {Promise<string>} the endpoint
 */
async function start(flags) {
  const { executable } = await import('./program.js');
  const child = spawn(executable(), ['start', ...flags], { stdio: ['pipe', 'pipe', 'inherit'] });
  const line = await new Promise((resolveLine, reject) => {
    createInterface({ input: child.stdout }).on('line', (text) => text.startsWith('{') && resolveLine(text));
    child.on('error', reject);
    child.on('exit', (code, signal) => reject(new Error(`stator: the server did not start: it ended with ${signal ?? code}.`)));
  });
  child.unref();
  for (const pipe of [child.stdin, child.stdout]) {
    /** @type {import('node:net').Socket} */ (/** @type {unknown} */ (pipe)).unref();
  }
  return JSON.parse(line).endpoint;
}

module.exports = { serve };
