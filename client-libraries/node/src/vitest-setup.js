// Vitest runs this before each file of tests.
import { afterAll, afterEach, beforeEach } from 'vitest';
import { account } from './account.cjs';
import { afterTest, beforeTest, TIMEOUT_MILLIS } from './hooks.cjs';
import { pointTo } from './variables.cjs';

const settings = JSON.parse(process.env.STATOR_TEST_SETTINGS);
pointTo(settings.variable);
process.env.STATOR_TEST_FAULTS = settings.faults ?? '';
beforeEach(({ task }) => beforeTest(settings, task.name), TIMEOUT_MILLIS);
afterEach(({ task }) => afterTest(task.result?.state === 'fail'), TIMEOUT_MILLIS);
afterAll(() => account.drop(), TIMEOUT_MILLIS);
