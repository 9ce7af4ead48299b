// Numbers, times and stored text, for people. Values of items never pass through a floating-point number.

const WHOLE = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const ROUNDED = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });
const NONE = '–';

/** Control characters, and those that are invisible or change the direction of the text after them. */
export const INVISIBLE = /[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\p{Bidi_Control}\u200b\u2060\ufeff]/gu;

/** @param {string} character */
export const escaped = (character) =>
  ({ '\n': '\\n', '\r': '\\r', '\t': '\\t' })[character] ??
  `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;

/**
 * Returns stored text as one line in which every character can be seen.
 * @param {string} text
 */
export function visible(text, lengthMax = 300) {
  const cut = text.length > lengthMax ? `${text.slice(0, lengthMax).replace(/\p{Cs}$/u, '')}…` : text;
  return cut.replace(INVISIBLE, escaped);
}

/** @param {number | undefined} number */
export const count = (number) => (number === undefined ? NONE : WHOLE.format(number));

/** @param {number | undefined} number */
export const rate = (number) => (number === undefined ? NONE : (number < 100 ? ROUNDED : WHOLE).format(number));

/** @param {number} number @param {string} noun */
export const counted = (number, noun) => `${count(number)} ${noun}${number === 1 ? '' : 's'}`;

/** @param {number | undefined} size */
export function bytes(size) {
  if (size === undefined) {
    return NONE;
  }
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, size)) / 10));
  return `${rate(size / 1024 ** power)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
}

/** @param {number | undefined} number */
export const millis = (number) => (number === undefined ? NONE : `${rate(number)} ms`);

/**
 * Rounds down, so that only a flawless record is 100 %.
 * @param {number | undefined} part from 0 to 1
 */
export const percent = (part) => (part === undefined ? NONE : `${Math.floor(part * 1e6 + 1e-6) / 1e4} %`);

/** @param {number | undefined} seconds */
export function duration(seconds) {
  if (seconds === undefined) {
    return NONE;
  }
  const [size, unit] =
    seconds >= 172_800 ? [86_400, 'd'] : seconds >= 7_200 ? [3_600, 'h'] : seconds >= 120 ? [60, 'min'] : [1, 's'];
  return `${(seconds < 10 ? rate : count)(seconds / size)} ${unit}`;
}

/**
 * Returns the local time, as 2026-12-31 23:59:59.
 * @param {number | string | undefined} moment seconds since 1970, or ISO 8601
 */
export const time = (moment) =>
  moment === undefined ? NONE : new Date(typeof moment === 'number' ? moment * 1000 : moment).toLocaleString('sv-SE');

/**
 * Turns NOT_READY into "Not ready".
 * @param {string} constant
 */
export const words = (constant) => constant.charAt(0) + constant.slice(1).toLowerCase().replaceAll('_', ' ');
