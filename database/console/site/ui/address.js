// The address after `#`: a path, and parameters after `?`.
//
// A browser tells of Back or a link only when the address has changed. So the page stays as it is while the user is
// asked about an edit, and each entry of the history carries its position, by which the browser can be sent back.
import { useLayoutEffect, useState } from 'preact/hooks';
import { mayLeavePage } from './edits.js';

/** @type {Set<(address: Address) => void>} */
const listeners = new Set();
/** Of the entry at which the browser is. */
let position = history.state?.position ?? 0;
let isDeciding = false;

/** @typedef {ReturnType<typeof current>} Address */
function current() {
  // Names of tables have no characters that an address would have to encode.
  const [path, ...query] = location.hash.split('?');
  return {
    hash: location.hash,
    position,
    path: path.split('/').slice(1).filter(Boolean),
    parameters: new URLSearchParams(query.join('?')),
    /** What `go` was given. It survives Back and reload, but not a copy of the address. */
    memory: history.state?.memory,
  };
}

let shown = current();

function show() {
  shown = current();
  listeners.forEach((listener) => listener(shown));
}

async function follow() {
  if (history.state?.position === undefined) {
    const isSame = position === shown.position && location.hash === shown.hash;
    history.replaceState(isSame ? { position, memory: shown.memory } : { position: position + 1 }, '');
  }
  position = history.state.position;
  if (isDeciding || (position === shown.position && location.hash === shown.hash)) {
    return;
  }
  isDeciding = true;
  const leaves = await mayLeavePage();
  isDeciding = false;
  if (leaves) {
    show();
  } else if (position !== shown.position) {
    history.go(shown.position - position);
  }
}

history.replaceState({ ...history.state, position }, '');
addEventListener('popstate', follow);

/**
 * Goes to an address without a question: the caller has saved or kept what was edited. An address that the user has
 * chosen meanwhile wins.
 * @param {string} hash
 * @param {unknown} [memory]
 */
export function go(hash, memory) {
  if (isDeciding) {
    return;
  }
  if (hash === location.hash) {
    history.replaceState({ position, memory }, '');
  } else {
    history.pushState({ position: ++position, memory }, '', hash);
  }
  show();
}

/** @param {string} path @param {Record<string, string | undefined>} parameters */
export function addressOf(path, parameters) {
  const given = Object.entries(parameters).flatMap(([name, value]) => (value ? [[name, value]] : []));
  return given.length > 0 ? `${path}?${new URLSearchParams(given)}` : path;
}

export function useAddress() {
  const [, setAddress] = useState(shown);
  useLayoutEffect(() => {
    listeners.add(setAddress);
    return () => void listeners.delete(setAddress);
  }, []);
  return shown;
}
