// The PartiQL statements that were run in this browser, the latest first.
import { keyId, requiresKey } from '../api/client.js';

/** @typedef {{statement: string, seconds: number, hasFailed: boolean}} Run */

const RUNS_MAX = 50;
/** The longest statement that the API takes. */
export const STATEMENT_CHARACTERS_MAX = 8_192;

/** Statements hold data. Where that needs a key, they are forgotten with the key. */
const storage = () => (requiresKey() ? sessionStorage : localStorage);
const name = () => `stator.statements.${keyId()}`;

/** @returns {Run[]} */
export const pastRuns = () => JSON.parse(storage().getItem(name()) ?? '[]');

/** @param {string} statement @param {boolean} hasFailed */
export function remember(statement, hasFailed) {
  const others = pastRuns().filter((run) => run.statement !== statement);
  const runs = [{ statement, seconds: Date.now() / 1000, hasFailed }, ...others].slice(0, RUNS_MAX);
  storage().setItem(name(), JSON.stringify(runs));
}

export const forgetRuns = () => storage().removeItem(name());
