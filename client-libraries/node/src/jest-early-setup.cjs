// Jest runs this before the project's setupFiles, which may create clients, and awaits what it exports.
// No afterAll of ours could run after those of a file. So each worker has one account, and drops it before each file.
const { account } = require('./account.cjs');
const { pointTo } = require('./variables.cjs');

pointTo(globalThis.statorSettings.variable, String(process.env.JEST_WORKER_ID).padStart(12, '0'));
process.env.STATOR_TEST_FAULTS = globalThis.statorSettings.faults ?? '';

module.exports = () => account.drop();
