// Vitest runs this before each file of tests.
import { afterAll, beforeEach } from 'vitest';
import { account } from './account.cjs';
import { renewBeforeEach, TIMEOUT_MILLIS } from './hooks.cjs';
import { pointTo } from './variables.cjs';

const settings = JSON.parse(process.env.STATOR_TEST_SETTINGS);
pointTo(settings.variable);
renewBeforeEach(settings, beforeEach);
afterAll(() => account.drop(), TIMEOUT_MILLIS);
