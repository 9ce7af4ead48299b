// The triggers of a table, including those of its earlier streams.
import { h } from 'preact';
import { useState } from 'preact/hooks';
import { callMappings } from '../api/client.js';
import { dialog } from '../ui/dialog.js';
import { count, time, visible, words } from '../ui/format.js';
import { useAction, useLoad } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { button, card, empty, facts, failure, manualLink, notice, shown, status } from '../ui/parts.js';
import { useSettingsDialog } from './edit-settings.js';
import { STREAM } from './settings.js';
import { settingsOf, TriggerDialog } from './trigger-form.js';

const USER_ACTION = 'User action';

/** @param {string} table @param {AbortSignal} signal */
async function listTriggers(table, signal) {
  /** @type {Trigger[]} */
  const all = [];
  let query = '';
  do {
    const { EventSourceMappings, NextMarker } = await callMappings('GET', query);
    all.push(...EventSourceMappings);
    query = NextMarker ? `?Marker=${encodeURIComponent(NextMarker)}` : '';
  } while (query && !signal.aborted);
  return all
    .filter((trigger) => trigger.EventSourceArn.includes(`:table/${table}/stream/`))
    .sort((a, b) => a.FunctionArn.localeCompare(b.FunctionArn));
}

/** @param {Trigger} trigger @returns {[string, View][]} */
function factsOf(trigger) {
  const { Delivered, GivenUp, Trimmed } = trigger.RecordCounts;
  const reason = trigger.StateTransitionReason;
  const result = visible(trigger.LastProcessingResult, 1000);
  const settings = settingsOf(trigger);
  const filters = settings.filters.map(
    ({ Pattern }) => html`<div><code>${visible(Pattern.replace(/\s*\n\s*/g, ' '), 4096)}</code></div>`,
  );
  return [
    ['State', [status(trigger.State.toUpperCase()), ' ', reason !== USER_ACTION && visible(reason, 1000)]],
    ['Last processing result', result.startsWith('PROBLEM') ? notice(result, 'warn') : result],
    ['Records', `${count(Delivered)} delivered, ${count(GivenUp)} given up, ${count(Trimmed)} trimmed`],
    ['Starting position', words(settings.position)],
    ['Batch size', count(trigger.BatchSize)],
    ['Batch window', `${settings.window} s`],
    ['Parallelization factor', settings.parallel],
    ['Retry attempts', settings.retries || 'No limit'],
    ['Maximum age of record', settings.age ? `${settings.age} s` : 'No limit'],
    ['Split batch on error', settings.bisects ? 'Yes' : 'No'],
    ['Report batch item failures', settings.reportsItems ? 'Yes' : 'No'],
    ['On-failure destination', visible(settings.destination, 1000) || 'None'],
    ['Filters', filters.length > 0 ? filters : 'None'],
    ['Last modified', time(trigger.LastModified)],
    ['UUID', trigger.UUID],
  ];
}

/** @param {{trigger: Trigger, streamArn?: string, onChange: () => void}} props */
function TriggerCard({ trigger, streamArn, onChange }) {
  const action = useAction();
  const [asked, setAsked] = useState(/** @type {View} */ (undefined));
  const onClose = () => setAsked(undefined);
  const name = visible(settingsOf(trigger).name);
  const isPaused = trigger.State.startsWith('Disabl');
  const toggle = () => action.run(() => callMappings('PUT', `/${trigger.UUID}`, { Enabled: isPaused }).then(onChange));
  const edit = () => setAsked(h(TriggerDialog, { trigger, onSaved: onChange, onClose }));
  const remove = () => {
    const content = html`<p><strong>${name}</strong> gets no further records, not even those that wait for it.</p>`;
    const act = () => callMappings('DELETE', `/${trigger.UUID}`).then(onChange);
    setAsked(dialog({ title: 'Delete trigger', content, verb: 'Delete trigger', act, isDangerous: true, onClose }));
  };
  const disabled = action.busy || trigger.State === 'Deleting';
  return [
    card(
      name,
      [
        failure(action.error),
        trigger.EventSourceArn !== streamArn &&
          notice('The stream of this trigger has ended. Later changes of the table do not reach the function.', 'warn'),
        facts(factsOf(trigger)),
      ],
      [
        button(isPaused ? 'Resume' : 'Pause', toggle, { disabled }),
        button('Edit', edit, { disabled }),
        button('Delete', remove, { disabled }),
      ],
    ),
    asked,
  ];
}

/** @param {import('./table.js').TabProps} props */
export default function Triggers({ table, onChange }) {
  const [isChanging, setChanging] = useState(false);
  const load = async (/** @type {AbortSignal} */ signal) => {
    const all = await listTriggers(table.TableName, signal);
    setChanging(all.some((trigger) => trigger.State.endsWith('ing')));
    return all;
  };
  const triggers = useLoad(load, [table.TableName], isChanging ? 500 : 2_000);
  const [isCreating, setCreating] = useState(false);
  const editor = useSettingsDialog(onChange);
  const streamArn = table.StreamSpecification?.StreamEnabled ? table.LatestStreamArn : undefined;
  const firstStep = html` The operator must ${manualLink('use/triggers#name-the-functions', 'name the function')} first.`;
  const help = streamArn
    ? ['A trigger posts each change of the table to a function.', triggers.value?.length === 0 && firstStep]
    : 'A trigger reads the stream of its table, which is off.';
  return [
    card(
      'Triggers',
      empty(help),
      streamArn
        ? button('Create trigger', () => setCreating(true), { kind: 'primary' })
        : button('Edit stream', () => editor.edit({ table }, [STREAM])),
    ),
    shown(triggers, (all) =>
      all.map((trigger) => h(TriggerCard, { key: trigger.UUID, trigger, streamArn, onChange: triggers.reload })),
    ),
    isCreating && h(TriggerDialog, { streamArn, onSaved: triggers.reload, onClose: () => setCreating(false) }),
    editor.view,
  ];
}
