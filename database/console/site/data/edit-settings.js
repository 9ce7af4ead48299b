// Changes settings of a table or a global index.
import { h } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../api/client.js';
import { dialog } from '../ui/dialog.js';
import { useAction } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { failure, notice } from '../ui/parts.js';
import { whenActive } from './capacity.js';

/** @import {Setting, Subject} from './settings.js' */
/** @typedef {{subject: Subject, settings: Setting<any>[], onChange: () => void}} EditProps */

/** @param {unknown} a @param {unknown} b */
export const differs = (a, b) => JSON.stringify(a) !== JSON.stringify(b);

/**
 * Describes it again: the page's description may be seconds old.
 * @param {Subject} subject
 * @returns {Promise<Subject>}
 */
async function refreshed({ table: { TableName }, index }) {
  const { Table: table } = await call('DescribeTable', { TableName });
  return { table, index: table.GlobalSecondaryIndexes?.find((each) => each.IndexName === index?.IndexName) ?? index };
}

/** @param {EditProps & {opened: unknown[], onClose: () => void}} props */
function SettingsDialog({ subject: first, settings, opened, onChange, onClose }) {
  const [subject, setSubject] = useState(first);
  const [values, setValues] = useState(opened);
  const [stored] = useState([...opened]);
  // A write may take several calls, and one without an answer may still take effect. So a failure leaves any state.
  const [failed, setFailed] = useState(
    /** @type {{at: number, tried: unknown, warning?: View} | undefined} */ (undefined),
  );
  const readAgain = async (/** @type {number} */ at, /** @type {unknown} */ tried) => {
    const { read, ownPart, title, summary } = settings[at];
    const present = await refreshed(subject);
    const value = await read(present);
    stored[at] = ownPart?.(value, [stored[at], tried]) ?? value;
    setSubject(present);
    return (
      differs(stored[at], opened[at]) && html`Despite the error, this has changed. ${title} is now: ${summary(value)}`
    );
  };
  // The API takes one kind of change at a time. A retry continues after those that have succeeded.
  const save = async () => {
    await (failed && readAgain(failed.at, failed.tried));
    setFailed(undefined);
    const changed = settings.filter((_, at) => differs(values[at], stored[at]));
    for (const setting of changed) {
      const at = settings.indexOf(setting);
      if (setting !== changed[0]) {
        await whenActive(subject.table.TableName, subject.index?.IndexName);
      }
      try {
        await setting.write(await refreshed(subject), values[at], stored[at]).finally(onChange);
      } catch (error) {
        const unknown = `${setting.title} may now be off or partly changed: its state could not be read. Save again.`;
        setFailed({ at, tried: values[at], warning: await readAgain(at, values[at]).catch(() => unknown) });
        throw error;
      }
      stored[at] = values[at];
    }
  };
  return dialog({
    title: subject.index ? `Edit index ${subject.index.IndexName}` : settings[0].title,
    content: [
      settings.map((setting, at) => setting.fields(values[at], (value) => setValues(values.with(at, value)), subject)),
      failed?.warning && notice(failed.warning, 'warn'),
    ],
    verb: 'Save changes',
    act: save,
    isEdited: differs(values, stored),
    onClose,
  });
}

/**
 * Returns the dialog, which the page shows, and the function that opens it.
 * @param {() => void} onChange is called after each write
 */
export function useSettingsDialog(onChange) {
  const [view, setView] = useState(/** @type {View} */ (undefined));
  const action = useAction();
  const onClose = () => setView(undefined);
  /** @type {(stale: Subject, settings: Setting<any>[]) => Promise<void>} */
  const edit = (stale, settings) =>
    action.replace(async (signal) => {
      let next;
      try {
        const subject = await refreshed(stale);
        const opened = await Promise.all(settings.map((setting) => setting.read(subject)));
        next = h(SettingsDialog, { subject, settings, opened, onChange, onClose });
      } catch (error) {
        next = dialog({ title: settings[0].title, content: failure(error), onClose });
      }
      if (!signal.aborted) {
        setView(next);
      }
    });
  return { edit, view };
}
