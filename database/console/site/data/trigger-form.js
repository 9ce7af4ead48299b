// The dialog that creates or changes a trigger.
import { useState } from 'preact/hooks';
import { callMappings } from '../api/client.js';
import { dialog } from '../ui/dialog.js';
import { eachOf, fields, formOf, hint } from '../ui/form.js';
import { html } from '../ui/html.js';
import { button, manualLink } from '../ui/parts.js';

const FILTERS_MAX = 5;
const UNLIMITED = -1;
const BUCKET_ARN = 'arn:aws:s3:::';
const POSITIONS = { LATEST: 'Latest', TRIM_HORIZON: 'Trim horizon' };

const limitText = (limit = UNLIMITED) => (limit === UNLIMITED ? '' : String(limit));
/** @param {string} text */
const limitOf = (text) => (text === '' ? UNLIMITED : Number(text));
/** @param {string} text a bucket's name, an ARN, or nothing */
const onFailureOf = (text) => (text === '' ? {} : { Destination: text.startsWith('arn:') ? text : BUCKET_ARN + text });

/**
 * Returns a trigger's settings as the form has them, and the defaults for those that it lacks.
 * @param {Partial<Trigger>} trigger
 */
export const settingsOf = (trigger) => ({
  name: trigger.FunctionArn?.replace(/^.*?:function:/, '') ?? '',
  position: trigger.StartingPosition ?? 'LATEST',
  isEnabled: true,
  batchSize: String(trigger.BatchSize ?? 100),
  window: String(trigger.MaximumBatchingWindowInSeconds ?? 0),
  parallel: String(trigger.ParallelizationFactor ?? 1),
  retries: limitText(trigger.MaximumRetryAttempts),
  age: limitText(trigger.MaximumRecordAgeInSeconds),
  bisects: trigger.BisectBatchOnFunctionError ?? false,
  reportsItems: Boolean(trigger.FunctionResponseTypes?.length),
  destination: trigger.DestinationConfig?.OnFailure?.Destination?.replace(BUCKET_ARN, '') ?? '',
  filters: (trigger.FilterCriteria?.Filters ?? []).map(({ Pattern }) => ({ Pattern })),
});

/** @typedef {ReturnType<typeof settingsOf>} Settings */

/** @param {Settings} settings @returns {Record<string, unknown>} */
const membersOf = (settings) => ({
  FunctionName: settings.name.trim(),
  BatchSize: Number(settings.batchSize),
  MaximumBatchingWindowInSeconds: Number(settings.window),
  ParallelizationFactor: Number(settings.parallel),
  MaximumRetryAttempts: limitOf(settings.retries),
  MaximumRecordAgeInSeconds: limitOf(settings.age),
  BisectBatchOnFunctionError: settings.bisects,
  FunctionResponseTypes: settings.reportsItems ? ['ReportBatchItemFailures'] : [],
  FilterCriteria: { Filters: settings.filters },
  DestinationConfig: { OnFailure: onFailureOf(settings.destination.trim()) },
});

/**
 * Returns only what was changed, so that the changes of others stay.
 * @param {Settings} before @param {Settings} after
 */
const changesOf = (before, after) =>
  Object.fromEntries(
    Object.entries(membersOf(after)).filter(
      ([name, value]) => JSON.stringify(value) !== JSON.stringify(membersOf(before)[name]),
    ),
  );

/** @param {Settings} settings @param {(settings: Settings) => void} onChange @param {boolean} isNew */
function form(settings, onChange, isNew) {
  const { text, select, checkbox, set } = formOf(settings, onChange);
  /** @type {(label: string, name: import('../ui/form.js').Member<Settings, string>, min: number, max: number, placeholder?: string) => View} */
  const number = (label, name, min, max, placeholder) =>
    text(label, name, { type: 'number', min, max, placeholder, required: !placeholder });
  const addFilter = () => set('filters')([...settings.filters, { Pattern: '' }]);
  return [
    fields(text('Function', 'name', { required: true }), isNew && select('Starting position', 'position', POSITIONS)),
    hint(
      html`Stator calls only the functions that the operator has given to your account. ${manualLink('use/triggers#name-the-functions', 'Name the functions')}`,
    ),
    isNew && checkbox('Enable trigger', 'isEnabled'),
    fields(
      number('Batch size', 'batchSize', 1, 10_000),
      number('Batch window (s)', 'window', 0, 300),
      number('Parallelization factor', 'parallel', 1, 10),
    ),
    fields(
      number('Retry attempts', 'retries', UNLIMITED, 10_000, 'No limit'),
      number('Maximum age of record (s)', 'age', UNLIMITED, 604_800, 'No limit'),
    ),
    checkbox('Split batch on error', 'bisects'),
    checkbox('Report batch item failures', 'reportsItems'),
    text('On-failure destination', 'destination', { placeholder: 'None' }),
    hint('The name of a bucket, or the ARN of an SQS queue.'),
    eachOf(
      settings.filters,
      set('filters'),
      (filter, change, remove, at) =>
        html`${formOf(filter, change).lines(`Filter ${at + 1}`, 'Pattern', 2)}<div class="row">${remove}</div>`,
    ),
    html`<div class="row">${button('Add filter', addFilter, { disabled: settings.filters.length >= FILTERS_MAX })}</div>`,
    hint('A record is delivered if it matches any filter, such as {"eventName": ["INSERT"]}, or if there is none.'),
  ];
}

/** @param {{trigger?: Trigger, streamArn?: string, onSaved: () => void, onClose: () => void}} props */
export function TriggerDialog({ trigger, streamArn, onSaved, onClose }) {
  const [before] = useState(settingsOf(trigger ?? {}));
  const [settings, setSettings] = useState(before);
  const save = () =>
    trigger
      ? callMappings('PUT', `/${trigger.UUID}`, changesOf(before, settings))
      : callMappings('POST', '', {
          ...membersOf(settings),
          EventSourceArn: streamArn,
          StartingPosition: settings.position,
          Enabled: settings.isEnabled,
        });
  return dialog({
    title: trigger ? 'Edit trigger' : 'Create trigger',
    content: form(settings, setSettings, !trigger),
    verb: trigger ? 'Save changes' : 'Create',
    act: () => save().then(onSaved),
    onClose,
  });
}
