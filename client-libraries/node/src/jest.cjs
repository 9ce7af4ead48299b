const { serve } = require('./server.cjs');

/** @type {typeof import('./types/jest.cjs').withStator} */
async function withStator(options = {}, config = /** @type {any} */ ({})) {
  /** @type {{ globals?: object, setupFilesAfterEnv?: string[] }} */
  const { globals, setupFilesAfterEnv = [] } = config;
  return {
    ...config,
    globals: { ...globals, statorSettings: await serve(options) },
    setupFilesAfterEnv: [require.resolve('./jest-setup.cjs'), ...setupFilesAfterEnv],
  };
}

module.exports = { withStator };
