// Vitest runs this before each file of tests.
import { afterAll, beforeEach } from 'vitest';
import { account, TIMEOUT_MILLIS } from './account.cjs';
import { tests } from './further-accounts.cjs';
import { afterFile, afterTest, beforeTest } from './hooks.cjs';
import { pointTo } from './variables.cjs';

const settings = JSON.parse(process.env.STATOR_TEST_SETTINGS);
pointTo(settings.variable);
process.env.STATOR_TEST_FAULTS = settings.faults ?? '';

/** Returns a test's name with those of its suites and its file. */
const fullName = (task) => (task.suite ? `${fullName(task.suite)} > ${task.name}` : `${task.file?.name} > ${task.name}`);

let name = '';
tests.currentName = () => (tests.running > 0 ? name : '');
beforeEach(({ task, onTestFinished }) => {
  // Vitest does not tell which of its concurrent tests is running, and the order of their starts may differ between runs.
  name = task.concurrent ? task.file.name : fullName(task);
  // Unlike an afterEach, this runs also when another afterEach has failed.
  onTestFinished(() => afterTest(settings, task.result?.state === 'fail'), TIMEOUT_MILLIS);
  return beforeTest(settings, fullName(task));
}, TIMEOUT_MILLIS);
afterAll(() => afterFile(false).then(account.drop), TIMEOUT_MILLIS);
