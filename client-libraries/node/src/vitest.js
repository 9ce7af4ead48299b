import { fileURLToPath } from 'node:url';
import { serve } from './server.cjs';

/** @type {typeof import('./types/vitest.js').stator} */
export function stator(options = {}) {
  return {
    name: 'stator',
    async config(config) {
      if (process.env.VITEST === undefined) {
        return {}; // Vite builds or serves the application.
      }
      const setup = fileURLToPath(new URL('vitest-setup.js', import.meta.url));
      /** @type {{ root?: string, test?: { root?: string, projects?: { extends?: unknown }[], setupFiles?: string | string[] } }} */
      const given = config;
      const test = (given.test ??= {});
      if (test.projects?.some((project) => project.extends !== true)) {
        throw new Error("stator: a project of Vitest inherits the plugin only with 'extends: true'. Otherwise give it to each project.");
      }
      // What is returned would come after the project's files, which may create clients and write items.
      test.setupFiles = [setup, test.setupFiles ?? []].flat();
      const env = { STATOR_TEST_SETTINGS: JSON.stringify(await serve(options, test.root ?? given.root ?? '.')) };
      return { test: { env, sequence: { setupFiles: 'list' } } };
    },
  };
}
