// Vitest runs this before each file of tests.
import { afterAll, afterEach, beforeEach } from 'vitest';
import { account } from './account.cjs';
import { afterFailure, beforeTest, TIMEOUT_MILLIS } from './hooks.cjs';
import { pointTo } from './variables.cjs';

const settings = JSON.parse(process.env.STATOR_TEST_SETTINGS);
pointTo(settings.variable);
beforeEach(({ task }) => beforeTest(settings, task.name), TIMEOUT_MILLIS);
afterEach(async ({ task }) => (task.result?.state === 'fail' ? afterFailure() : undefined), TIMEOUT_MILLIS);
afterAll(() => account.drop(), TIMEOUT_MILLIS);
