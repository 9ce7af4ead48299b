// Templates become elements and text nodes. Nothing that is put into one is parsed as markup.
import htm from 'htm';
import { h } from 'preact';

export const html = htm.bind(h);

/** @type {Map<string, Promise<unknown>>} */
const libraries = new Map();

/**
 * Loads a classic script or a style sheet below lib/, once.
 * @param {string} file
 */
export function loadLibrary(file) {
  const url = `/console/lib/${file}`;
  const loading =
    libraries.get(file) ??
    new Promise((resolve, reject) => {
      const element = file.endsWith('.css')
        ? Object.assign(document.createElement('link'), { rel: 'stylesheet', href: url })
        : Object.assign(document.createElement('script'), { src: url });
      element.addEventListener('load', resolve);
      element.addEventListener('error', () => {
        libraries.delete(file);
        reject(new Error(`The server did not send ${url}.`));
      });
      document.head.prepend(element); // The console's own styles come later, and win.
    });
  libraries.set(file, loading);
  return loading;
}
