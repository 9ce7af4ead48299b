// Vitest runs this before each file of tests.
import { afterAll, beforeEach } from 'vitest';
import { prepare } from './hooks.cjs';

prepare(JSON.parse(process.env.STATOR_TEST_SETTINGS), { beforeEach, afterAll });
