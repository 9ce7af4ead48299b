// A table's stream, as it comes.
import { useEffect, useState } from 'preact/hooks';
import { isError } from '../api/client.js';
import { itemViewer, valueCell } from '../items/item-grid.js';
import { StreamReader } from '../items/stream-reader.js';
import { attribute, isSame } from '../items/values.js';
import { counted, time, visible, words } from '../ui/format.js';
import { listing } from '../ui/grid.js';
import { pause } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { badge, button, card, choice, empty, failure } from '../ui/parts.js';
import { useSettingsDialog } from './edit-settings.js';
import { STREAM } from './settings.js';

const RECORDS_MAX = 500;
const CHANGES_MAX = 8;
const IDLE_MILLIS = 700;
/** After a long pause, or the sleep of the device. */
const LOST_PLACE = ['ExpiredIteratorException', 'TrimmedDataAccessException'];
const TONES = /** @type {const} */ ({ INSERT: 'good', MODIFY: 'warn', REMOVE: 'bad' });

/** @param {Item} before @param {Item} after @param {string[]} leftOut */
function changes(before, after, leftOut) {
  const names = [...new Set([...Object.keys(before), ...Object.keys(after)])].filter(
    (name) => !leftOut.includes(name) && !isSame(attribute(before, name), attribute(after, name)),
  );
  const line = (/** @type {string} */ name) =>
    html`<div class="change">
      <bdi class="value muted">${visible(name, 60)}</bdi>
      ${attribute(before, name) && html`<del>${valueCell(before[name])}</del>`}${valueCell(attribute(after, name))}
    </div>`;
  return [
    names.slice(0, CHANGES_MAX).map(line),
    names.length > CHANGES_MAX && `and ${names.length - CHANGES_MAX} more`,
  ];
}

/** @param {(record: StreamRecord) => void} open @returns {import('../ui/grid.js').Column<StreamRecord>[]} */
const columns = (open) => [
  {
    title: html`<span class="hidden">Open</span>`,
    cell: (record) => button('Open', () => open(record), { kind: 'link' }),
  },
  { title: 'Time', cell: (record) => time(record.dynamodb.ApproximateCreationDateTime) },
  { title: 'Event', cell: (record) => badge(words(record.eventName), TONES[record.eventName]) },
  { title: 'Key', cell: (record) => changes({}, record.dynamodb.Keys, []) },
  {
    title: 'Changes',
    cell: ({ dynamodb }) => changes(dynamodb.OldImage ?? {}, dynamodb.NewImage ?? {}, Object.keys(dynamodb.Keys)),
  },
];

/** @param {StreamRecord} record @param {() => void} onClose */
const recordViewer = ({ eventName, dynamodb: { Keys, OldImage, NewImage } }, onClose) =>
  itemViewer(
    words(eventName),
    [
      ['Key', OldImage || NewImage ? undefined : Keys],
      ['Old image', OldImage],
      ['New image', NewImage],
    ],
    onClose,
  );

/** @param {string | undefined} arn @param {string} start @param {boolean} isPaused */
function useRecords(arn, start, isPaused) {
  const [round, setRound] = useState(0);
  const [state, setState] = useState(
    /** @type {{records: StreamRecord[], total: number, error?: unknown}} */ ({ records: [], total: 0 }),
  );
  const [control] = useState({ isPaused });
  control.isPaused = isPaused;
  useEffect(() => {
    const abort = new AbortController();
    const follow = async (/** @type {StreamReader} */ reader) => {
      while (!abort.signal.aborted) {
        /** @type {StreamRecord[]} */
        const news = [];
        const error = control.isPaused ? undefined : await reader.poll(news).catch((thrown) => thrown);
        news.sort((a, b) => a.dynamodb.ApproximateCreationDateTime - b.dynamodb.ApproximateCreationDateTime).reverse();
        if (!abort.signal.aborted) {
          setState((last) => ({
            records: [...news, ...last.records].slice(0, RECORDS_MAX),
            total: last.total + news.length,
            error,
          }));
        }
        await pause(news.length > 0 ? IDLE_MILLIS / 4 : IDLE_MILLIS);
      }
    };
    setState({ records: [], total: 0 });
    if (arn) {
      follow(new StreamReader(arn, start));
    }
    return () => abort.abort();
  }, [arn, start, round]);
  return { ...state, restart: () => setRound(round + 1) };
}

/** @param {import('./table.js').TabProps} props */
export default function Stream({ table, onChange }) {
  const [start, setStart] = useState('LATEST');
  const [isPaused, setPaused] = useState(false);

  const arn = table.StreamSpecification?.StreamEnabled ? table.LatestStreamArn : undefined;
  const { records, total, error, restart } = useRecords(arn, start, isPaused);
  const [opened, setOpened] = useState(/** @type {StreamRecord | undefined} */ (undefined));
  const editor = useSettingsDialog(onChange);
  const edit = button('Edit stream', () => editor.edit({ table }, [STREAM]));
  if (!arn) {
    return [
      card(
        'Stream',
        empty('The stream is off. While it is on, it records every change of an item for 24 hours.'),
        edit,
      ),
      editor.view,
    ];
  }
  const list = card(
    total > RECORDS_MAX ? `The last ${RECORDS_MAX} of ${counted(total, 'record')}` : counted(total, 'record'),
    [
      failure(error),
      listing({
        columns: columns(setOpened),
        rows: records,
        isStacked: true,
        whenEmpty: isPaused ? 'Paused.' : 'Waiting for changes…',
      }),
      opened && recordViewer(opened, () => setOpened(undefined)),
    ],
    [
      LOST_PLACE.some((type) => isError(error, type)) && button('Start again', restart, { kind: 'primary' }),
      choice('Start', start, setStart, [
        ['LATEST', 'From now'],
        ['TRIM_HORIZON', 'From the oldest'],
      ]),
      button(isPaused ? 'Resume' : 'Pause', () => setPaused(!isPaused)),
      edit,
    ],
  );
  return [list, editor.view];
}
