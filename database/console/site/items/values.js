// Items as text, and back. A number is never converted: it stays the digits that were stored or typed.
import { escaped, INVISIBLE, visible } from '../ui/format.js';

/** @typedef {'plain' | 'typed'} Notation Plain JSON, or the JSON of the API. */

const TYPES = ['S', 'N', 'B', 'BOOL', 'NULL', 'SS', 'NS', 'BS', 'L', 'M'];
const PREVIEW_MEMBERS_MAX = 20;
const SET_MEMBERS_IN_LINE_MAX = 20;

export const KEY_TYPES = { S: 'String', N: 'Number', B: 'Binary' };

/** @param {Value} value */
export const typeOf = (value) => Object.keys(value)[0];

/**
 * Also right for names such as `constructor` and `__proto__`.
 * @param {Item} item
 * @param {string} name
 */
export const attribute = (item, name) => (Object.hasOwn(item, name) ? item[name] : undefined);

/** @param {KeySchema} schema */
export const keyNames = (schema) => schema.map((part) => part.AttributeName);

/** @param {Table} table @param {string} name */
export const keyType = (table, name) =>
  table.AttributeDefinitions.find((definition) => definition.AttributeName === name)?.AttributeType ?? 'S';

/** @param {Item} item @param {string[]} names @returns {Item} */
export const pick = (item, names) =>
  Object.fromEntries(names.filter((name) => Object.hasOwn(item, name)).map((name) => [name, item[name]]));

/** @param {Value | undefined} a @param {Value | undefined} b */
export const isSame = (a, b) => JSON.stringify(a) === JSON.stringify(b);

/** @param {string} text */
export const quoted = (text) =>
  /^[\w .-]*$/.test(text) ? `"${text}"` : JSON.stringify(text).replace(INVISIBLE, escaped);

/**
 * Whether plain JSON can hold the value. It has no sets, no binary values, and no maps that look like typed values.
 * @param {Value} value
 * @returns {boolean}
 */
export const fitsPlainJson = (value) =>
  value.M
    ? !looksTyped(value) && Object.values(value.M).every(fitsPlainJson)
    : (value.L?.every(fitsPlainJson) ?? (value.B ?? value.SS ?? value.NS ?? value.BS) === undefined);

/** @param {string} brackets @param {string[]} members @param {string} indent */
const block = (brackets, members, indent) =>
  members.length === 0
    ? brackets
    : `${brackets[0]}\n${members.map((member) => `${indent}  ${member}`).join(',\n')}\n${indent}${brackets[1]}`;

/** @param {Value} value @param {Notation} notation @param {string} indent @returns {string} */
function valueText(value, notation, indent) {
  const type = typeOf(value);
  const content = value[/** @type {keyof Value} */ (type)];
  let text;
  if (value.M) {
    text = itemText(value.M, notation, indent);
  } else if (value.L) {
    text = block(
      '[]',
      value.L.map((each) => valueText(each, notation, `${indent}  `)),
      indent,
    );
  } else if (Array.isArray(content)) {
    const members = content.map((member) => quoted(String(member)));
    text = members.length > SET_MEMBERS_IN_LINE_MAX ? block('[]', members, indent) : `[${members.join(', ')}]`;
  } else if (notation === 'plain' && (value.N !== undefined || value.NULL)) {
    text = value.N ?? 'null';
  } else {
    text = typeof content === 'string' ? quoted(content) : String(content);
  }
  return notation === 'plain' ? text : `{ "${type}": ${text} }`;
}

/** @param {Item} item @param {Notation} notation @returns {string} */
export const itemText = (item, notation, indent = '', names = Object.keys(item)) =>
  block(
    '{}',
    names.map((name) => `${quoted(name)}: ${valueText(item[name], notation, `${indent}  `)}`),
    indent,
  );

/** The tokens of well-formed JSON, without commas and colons. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{}]|[^\s"[\]{},:]+/g;

/**
 * Reads JSON as a value of the API. JSON.parse alone would round numbers, and drop a member that is named twice.
 * @param {string} text
 * @returns {Value}
 */
function parsePlain(text) {
  JSON.parse(text); // Throws an error that says where the syntax is wrong.
  const tokens = text.match(TOKEN) ?? [];
  let at = 0;
  /** @returns {Value} */
  const next = () => {
    const token = tokens[at++];
    if (token === '[') {
      const list = [];
      while (tokens[at] !== ']') {
        list.push(next());
      }
      at++;
      return { L: list };
    }
    if (token === '{') {
      const members = new Map();
      while (tokens[at] !== '}') {
        const name = JSON.parse(tokens[at++]);
        if (members.has(name)) {
          throw new Error(`${quoted(name)} is named twice.`);
        }
        members.set(name, next());
      }
      at++;
      return { M: Object.fromEntries(members) };
    }
    const parsed = JSON.parse(token);
    if (typeof parsed === 'number') {
      return { N: token };
    }
    return parsed === null ? { NULL: true } : typeof parsed === 'string' ? { S: parsed } : { BOOL: parsed };
  };
  return next();
}

/** @param {Value} read as plain JSON */
export function looksTyped(read) {
  const names = Object.keys(read.M ?? {});
  return names.length === 1 && TYPES.includes(names[0]);
}

/**
 * Takes what was read as plain JSON for the JSON of the API.
 * @param {Value} read
 * @param {string} path names the value in errors
 * @returns {Value}
 */
function asTyped(read, path) {
  if (!looksTyped(read)) {
    throw new Error(`${path} needs one type, as in { "S": "text" }. The types are ${TYPES.join(', ')}.`);
  }
  const [type, content] = Object.entries(read.M ?? {})[0];
  /** @type {<T>(found: T | undefined, wanted: string) => T} */
  const need = (found, wanted) => {
    if (found === undefined) {
      throw new Error(`${path}: ${type} needs ${wanted}.`);
    }
    return found;
  };
  const scalar = (/** @type {Value} */ value) =>
    need(value.S ?? (type.startsWith('N') ? value.N : undefined), 'text in quotes');
  switch (type) {
    case 'M':
      return { M: asTypedItem(need(content.M, 'an object'), `${path}.`) };
    case 'L':
      return { L: need(content.L, 'an array').map((each, i) => asTyped(each, `${path}[${i}]`)) };
    case 'BOOL':
      return { BOOL: need(content.BOOL, 'true or false') };
    case 'NULL':
      return { NULL: need(content.BOOL || undefined, 'true') };
    default:
      return { [type]: type.length === 1 ? scalar(content) : need(content.L, 'an array').map(scalar) };
  }
}

/** @param {Item} read @param {string} prefix @returns {Item} */
const asTypedItem = (read, prefix) =>
  Object.fromEntries(Object.entries(read).map(([name, value]) => [name, asTyped(value, prefix + name)]));

/** @param {string} text @param {Notation} notation @returns {Item} */
export function parseItem(text, notation) {
  const read = parsePlain(text).M;
  if (!read) {
    throw new Error('An item is a JSON object.');
  }
  return notation === 'plain' ? read : asTypedItem(read, '');
}

/**
 * Reads the values for the question marks of PartiQL.
 * @param {string} text a list in plain JSON, or nothing
 */
export function parseParameters(text) {
  const values = text.trim() ? parsePlain(text).L : [];
  if (!values) {
    throw new Error('The parameters are a JSON array, such as ["Acme", 5].');
  }
  if (!values.every(fitsPlainJson)) {
    throw new Error('The parameters are plain JSON: write "Acme", not {"S": "Acme"}.');
  }
  return values;
}

/** No digit of a number lies further behind the point. */
const DECIMALS_MAX = 168;

/** @param {Value} value @returns {bigint | string} what orders the values of one type */
export function rankOf(value) {
  const parts = /^(-?\d+)\.?(\d*)(?:e([-+]?\d+))?$/i.exec(value.N ?? '');
  if (!parts) {
    return value.S ?? (value.B === undefined ? preview(value) : atob(value.B));
  }
  const [, whole, decimals, exponent = 0] = parts;
  return BigInt(whole + decimals) * 10n ** BigInt(Math.max(0, DECIMALS_MAX + Number(exponent) - decimals.length));
}

/**
 * Returns the start of a value as one line. Sets are written as in PartiQL, binary values in Base64.
 * @param {Value} value
 * @returns {string}
 */
export function preview(value, depth = 0) {
  /** @type {<T>(open: string, members: T[], show: (member: T) => string, close: string) => string} */
  const joined = (open, members, show, close) => {
    const first = depth > 2 ? [] : members.slice(0, PREVIEW_MEMBERS_MAX).map(show);
    return open + [...first, ...(first.length < members.length ? ['…'] : [])].join(', ') + close;
  };
  const inner = (/** @type {Value} */ member) => preview(member, depth + 1);
  const set = value.SS ?? value.NS ?? value.BS;
  let text;
  if (value.M) {
    text = joined('{', Object.entries(value.M), ([name, member]) => `${name}: ${inner(member)}`, '}');
  } else if (value.L) {
    text = joined('[', value.L, inner, ']');
  } else if (set) {
    text = joined('<<', set, (member) => inner({ [typeOf(value)[0]]: member }), '>>');
  } else if (value.S !== undefined) {
    text = depth > 0 || value.S === '' ? `"${visible(value.S)}"` : value.S;
  } else {
    text = value.N ?? value.B ?? String(value.BOOL ?? null);
  }
  return visible(text);
}
