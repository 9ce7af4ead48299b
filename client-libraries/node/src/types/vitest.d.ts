import type { Options } from './testing.cjs';

/** A plugin for Vitest's configuration. Its server gives each test an account. */
export function stator(options?: Options): { name: string; config(config: object): Promise<object> };
