// Divides the text of the PartiQL editor into statements, and gives each its parameters.
import { parseParameters } from '../items/values.js';
import { counted } from '../ui/format.js';

/** @typedef {{Statement: string, Parameters?: Value[]}} Request */

const STATEMENTS_MAX = 100;

/**
 * Comments must end where the server ends them, or an address could pass a write off as a SELECT. Whatever is not
 * closed reaches to the end, so that no part of it runs as a statement.
 */
const TOKEN = /'[^']*'?|"[^"]*"?|`[^`]*`?|--[^\n]*|\/\*.*?(?:\*\/|$)|[;?]/gs;
const LEADING_COMMENTS = /^(?:\s|--[^\n]*|\/\*.*?\*\/)*/s;

/** @param {string} statement */
export const firstWord = (statement) => /^[a-z]\w*/i.exec(statement.replace(LEADING_COMMENTS, ''))?.[0] ?? '';

/** @param {string} statement */
export const beginsRight = (statement) => /^(select|insert|update|delete|from|exists)$/i.test(firstWord(statement));

/** @param {string} text */
export function statementsIn(text) {
  const statements = [];
  let start = 0;
  let marks = 0;
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    marks += Number(token === '?');
    if (token === ';') {
      statements.push({ text: text.slice(start, index), marks });
      [start, marks] = [index + 1, 0];
    }
  }
  statements.push({ text: text.slice(start), marks });
  return statements.filter((each) => each.text.replace(LEADING_COMMENTS, '') !== '');
}

/** @param {string} text */
export function isOneSelect(text) {
  const statements = statementsIn(text);
  return statements.length === 1 && /^select$/i.test(firstWord(statements[0].text));
}

/**
 * Parameters that are left from an earlier statement do not matter to one without a question mark.
 * @param {string} text
 * @param {string} parameters
 * @returns {Request[]} at least one
 */
export function requestsOf(text, parameters) {
  const statements = statementsIn(text);
  if (statements.length === 0 || statements.length > STATEMENTS_MAX) {
    throw new Error(`The editor runs 1 to ${STATEMENTS_MAX} statements at a time, not ${statements.length}.`);
  }
  // After a stray semicolon, a write would run without the rest of its condition.
  const stray = statements.findIndex((each) => !beginsRight(each.text));
  if (statements.length > 1 && stray >= 0) {
    throw new Error(`Statement ${stray + 1} does not begin with SELECT, INSERT, UPDATE or DELETE. Nothing has run.`);
  }
  const needed = statements.reduce((sum, { marks }) => sum + marks, 0);
  const values = needed > 0 ? parseParameters(parameters) : [];
  if (values.length !== needed) {
    throw new Error(
      `There must be a parameter for each question mark: ${counted(needed, 'parameter')}, not ${values.length}.`,
    );
  }
  return statements.map(({ text: statement, marks }) => ({
    Statement: statements.length > 1 ? statement.trim() : statement,
    Parameters: marks > 0 ? values.splice(0, marks) : undefined,
  }));
}
