import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { isDenial } from '../api/client.js';

/** Drawing every part of a long listing would delay the call for the next one. */
const PARTIAL_MILLIS = 500;

/**
 * @template T
 * @typedef {{value?: T, error?: unknown, busy: boolean, isPartial?: boolean, reload: () => void}} Loaded
 */

/**
 * Loads a value whenever an input changes. While it is loaded again for the same inputs, the last value stays.
 * @template T
 * @param {(signal: AbortSignal, partial: (value: T) => void) => Promise<T>} load
 * @param {unknown[]} inputs
 * @param {number} [everyMillis] the pause before it is loaded again, while the tab is visible and no policy denies it
 * @returns {Loaded<T>}
 */
export function useLoad(load, inputs, everyMillis) {
  const subject = JSON.stringify(inputs);
  const [state, setState] = useState(
    /** @type {{subject?: string, value?: T, error?: unknown, round?: number}} */ ({}),
  );
  const [round, setRound] = useState(0);
  const reload = () => setRound((last) => last + 1);
  useLayoutEffect(() => {
    const abort = new AbortController();
    /** @param {{value?: T, error?: unknown, round?: number}} news */
    const update = (news) => {
      if (!abort.signal.aborted) {
        setState((last) => ({ value: last.subject === subject ? last.value : undefined, subject, ...news }));
      }
    };
    // A part of the value is better than nothing, and worse than all of the last one.
    const isFirst = state.subject !== subject || state.value === undefined;
    let shownAt = -Infinity;
    const partial = (/** @type {T} */ value) => {
      if (isFirst && performance.now() - shownAt >= PARTIAL_MILLIS) {
        shownAt = performance.now();
        update({ value });
      }
    };
    load(abort.signal, partial).then(
      (value) => update({ value, round }),
      (error) => update({ error, round }),
    );
    return () => abort.abort();
  }, [subject, round]);
  const busy = state.subject !== subject || state.round !== round;
  useEffect(() => {
    // Each denial is a line of the audit log.
    const repeats = everyMillis && !busy && !isDenial(state.error);
    const timer = repeats ? setInterval(() => document.hidden || reload(), everyMillis) : undefined;
    return () => clearInterval(timer);
  }, [busy, everyMillis, state]);
  const isPartial = state.round === undefined;
  return state.subject === subject
    ? { value: state.value, error: state.error, busy, isPartial, reload }
    : { busy, reload };
}

/**
 * Runs what the user has asked for, one thing at a time, and keeps its error. While it is busy, `run` does nothing, so
 * its controls must be disabled. `replace` is for reads: it aborts the signal of the earlier one, and drops its error.
 */
export function useAction() {
  const [state, setState] = useState(/** @type {{busy: boolean, error?: unknown}} */ ({ busy: false }));
  const running = useRef(/** @type {AbortController | undefined} */ (undefined));
  /** @param {(signal: AbortSignal) => unknown} action */
  const replace = async (action) => {
    running.current?.abort();
    const { signal } = (running.current = new AbortController());
    setState({ busy: true });
    let error;
    try {
      await action(signal);
    } catch (thrown) {
      error = thrown;
    }
    if (!signal.aborted) {
      running.current = undefined;
      setState({ busy: false, error });
    }
  };
  /** @param {() => unknown} action */
  const run = async (action) => (running.current ? undefined : replace(action));
  return { ...state, run, replace };
}

/** @param {number} millis @param {AbortSignal} [signal] ends it early */
export const pause = (millis, signal) =>
  new Promise((resolve) => {
    const end = () => (signal?.removeEventListener('abort', end), resolve(undefined));
    signal?.addEventListener('abort', end);
    setTimeout(end, signal?.aborted ? 0 : millis);
  });
