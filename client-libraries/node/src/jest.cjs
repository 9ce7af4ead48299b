const { dirname } = require('node:path');
const { fileURLToPath } = require('node:url');
const { serve } = require('./server.cjs');

/** @type {typeof import('./types/jest.cjs').withStator} */
async function withStator(options = {}, given = /** @type {any} */ ({})) {
  const directory = directoryOfCaller();
  /** @type {any} */
  const config = await (typeof given === 'function' ? given() : given);
  if (typeof config !== 'object' || config === null || Array.isArray(config)) {
    throw new Error("stator: the second argument of withStator must be Jest's configuration.");
  }
  /** @type {{ globals?: object, projects?: unknown } & Record<string, string[] | undefined>} */
  const { globals, projects, setupFiles = [], setupFilesAfterEnv = [], unmockedModulePathPatterns = [] } = config;
  if (projects !== undefined) {
    throw new Error("stator: Jest's projects inherit nothing. Call withStator in the configuration file of each.");
  }
  return {
    ...config,
    globals: { ...globals, statorSettings: await serve(options, directory) },
    setupFiles: [require.resolve('./jest-early-setup.cjs'), ...setupFiles],
    setupFilesAfterEnv: [require.resolve('./jest-setup.cjs'), ...setupFilesAfterEnv],
    // With automock, these files would do nothing. Jest reads a slash as the separator of its system.
    unmockedModulePathPatterns: [escaped(__dirname.replaceAll('\\', '/')), ...unmockedModulePathPatterns],
  };
}

/** @param {string} text */
function escaped(text) {
  return text.replace(/[$()*+.?[\]^{|}]/g, '\\$&');
}

/** Jest does not tell a configuration where it is, and may run in another directory. */
function directoryOfCaller() {
  const { prepareStackTrace, stackTraceLimit } = Error;
  try {
    Error.stackTraceLimit = 1;
    Error.prepareStackTrace = (_, sites) => sites[0]?.getFileName();
    /** @type {{ stack?: string }} */
    const caller = {};
    Error.captureStackTrace(caller, withStator);
    const file = caller.stack;
    return file ? dirname(file.startsWith('file:') ? fileURLToPath(file) : file) : '.';
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  }
}

module.exports = { withStator };
