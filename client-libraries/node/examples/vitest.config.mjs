import { stator } from 'stator-db/vitest';
import { defineConfig } from 'vitest/config';

export default defineConfig({ plugins: [stator({ seed: 'seed' })], test: { include: ['*.test.mjs'] } });
