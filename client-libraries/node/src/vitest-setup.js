// Vitest runs this before each file of tests.
import { afterAll, afterEach, beforeEach } from 'vitest';
import { account, TIMEOUT_MILLIS } from './account.cjs';
import { tests } from './further-accounts.cjs';
import { afterFile, afterTest, beforeTest } from './hooks.cjs';
import { pointTo } from './variables.cjs';

const settings = JSON.parse(process.env.STATOR_TEST_SETTINGS);
pointTo(settings.variable);
process.env.STATOR_TEST_FAULTS = settings.faults ?? '';
tests.currentName = () => '';
beforeEach(({ task }) => {
  // Vitest does not tell which of its concurrent tests is running, and the order of their starts may differ between runs.
  tests.currentName = () => (task.concurrent ? task.file.name : task.name);
  return beforeTest(settings, task.name);
}, TIMEOUT_MILLIS);
afterEach(({ task }) => afterTest(task.result?.state === 'fail'), TIMEOUT_MILLIS);
afterAll(() => afterFile(false).then(account.drop), TIMEOUT_MILLIS);
