// Jest runs this before the project's setupFiles, which may create clients.
require('./variables.cjs').pointTo(globalThis.statorSettings.variable);
