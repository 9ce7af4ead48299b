const { serve } = require('./server.cjs');

/** @type {typeof import('./types/jest.cjs').withStator} */
async function withStator(options = {}, config = /** @type {any} */ ({})) {
  /** @type {{ globals?: object, projects?: unknown, setupFiles?: string[], setupFilesAfterEnv?: string[] }} */
  const { globals, projects, setupFiles = [], setupFilesAfterEnv = [] } = config;
  if (projects !== undefined) {
    throw new Error("stator: Jest's projects inherit nothing. Call withStator in the configuration file of each.");
  }
  return {
    ...config,
    globals: { ...globals, statorSettings: await serve(options) },
    setupFiles: [require.resolve('./jest-early-setup.cjs'), ...setupFiles],
    setupFilesAfterEnv: [require.resolve('./jest-setup.cjs'), ...setupFilesAfterEnv],
  };
}

module.exports = { withStator };
