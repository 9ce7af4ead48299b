// Jest runs this before each file of tests. It provides the module, also where the package is not installed.
require('./hooks.cjs').renewBeforeEach(globalThis.statorSettings, require('@jest/globals').beforeEach);
