import { fileURLToPath } from 'node:url';
import { serve } from './server.cjs';

/** @type {typeof import('./types/vitest.js').stator} */
export function stator(options = {}) {
  return {
    name: 'stator',
    async config() {
      if (process.env.VITEST === undefined) {
        return {}; // Vite builds or serves the application.
      }
      const setup = fileURLToPath(new URL('vitest-setup.js', import.meta.url));
      return { test: { setupFiles: [setup], env: { STATOR_TEST_SETTINGS: JSON.stringify(await serve(options)) } } };
    },
  };
}
