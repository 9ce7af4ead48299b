import type { Options } from './testing.cjs';

/** Returns Jest's configuration, with a server that gives each test an account. */
export function withStator<Config extends object>(
  options?: Options,
  config?: Config | Promise<Config> | (() => Config | Promise<Config>),
): Promise<Config>;
