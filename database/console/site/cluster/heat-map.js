import { useMemo, useRef, useState } from 'preact/hooks';
import { count, duration, time } from '../ui/format.js';
import { html } from '../ui/html.js';
import { axis, PADDING, plot, timeAxis } from '../ui/plot.js';
import { colour } from '../ui/theme.js';
import { ownerName } from './calls.js';

/** @import uPlot from 'uplot' */
/** @typedef {'Reads' | 'Writes' | 'Both'} Access */

/** A young history gets this much of the time axis. */
const STEPS_MIN = 18;
const ROW_PIXELS = 15;
const LABEL_LENGTH_MAX = 22;
/** The hottest colour stands for what DynamoDB lets one partition serve in a second. */
const READS_MAX = 3_000;
const WRITES_MAX = 1_000;

/** @param {Partition} partition */
function label(partition) {
  const name = ownerName(partition);
  return `${name.length > LABEL_LENGTH_MAX ? `${name.slice(0, LABEL_LENGTH_MAX - 1)}…` : name} · ${partition.Group}`;
}

/** Returns the colour of each level from 0 to 1. */
function palette() {
  const stops = ['heat-0', 'heat-1', 'heat-2', 'heat-3'].map((name) => (colour(name).match(/\d+/g) ?? []).map(Number));
  return (/** @type {number} */ level) => {
    const at = Math.min(level, 0.999) * (stops.length - 1);
    const [from, to] = stops.slice(Math.floor(at));
    return `rgb(${from.map((part, i) => part + (to[i] - part) * (at % 1)).join(',')})`;
  };
}

/** @param {uPlot} shown @param {Heat} map @param {number[][]} cells each as a part of the hottest rate */
function paint(shown, { From, StepSeconds }, cells) {
  const fill = palette();
  const idle = colour('raised');
  const x = (/** @type {number} */ step) => Math.round(shown.valToPos(From + step * StepSeconds, 'x', true));
  const y = (/** @type {number} */ row) => Math.round(shown.valToPos(row, 'y', true));
  shown.ctx.save();
  cells.forEach((parts, row) =>
    parts.forEach((part, step) => {
      shown.ctx.fillStyle = part === 0 ? idle : fill(Math.sqrt(part));
      shown.ctx.fillRect(x(step), y(row), x(step + 1) - x(step), y(row + 1) - y(row) - 1);
    }),
  );
  shown.ctx.restore();
}

/** @param {{map: Heat, access: Access}} props */
export function HeatPlot({ map, access }) {
  const [pointed, setPointed] = useState('');
  const cells = map.Rows.map((row) =>
    row.Reads.map(
      (reads, i) =>
        (access === 'Writes' ? 0 : reads / READS_MAX) + (access === 'Reads' ? 0 : row.Writes[i] / WRITES_MAX),
    ),
  );
  const latest = useRef({ map, cells });
  latest.current = { map, cells };
  const end = map.From + cells[0].length * map.StepSeconds;
  /** @type {uPlot.AlignedData} */
  const data = useMemo(
    () => [
      [end - Math.max(STEPS_MIN, cells[0].length) * map.StepSeconds, end],
      [0, 0],
    ],
    [map, access],
  );
  const point = (/** @type {uPlot} */ shown) => {
    const { From, StepSeconds, Rows } = latest.current.map;
    const row = Rows[Math.floor(shown.posToVal(shown.cursor.top ?? -1, 'y'))];
    const step = Math.floor((shown.posToVal(shown.cursor.left ?? -1, 'x') - From) / StepSeconds);
    setPointed(
      row?.Reads[step] === undefined
        ? ''
        : `${ownerName(row.Partition)}, partition ${row.Partition.Group}, ${time(From + step * StepSeconds)}: ${count(row.Reads[step])} reads and ${count(row.Writes[step])} writes per second`,
    );
  };
  return html`${plot({
    label: 'Requests of partitions over time',
    key: map.Rows.map((row) => row.Partition.Group).join(),
    height: cells.length * (cells.length > 16 ? ROW_PIXELS : 1.6 * ROW_PIXELS) + 40,
    data,
    options: () => ({
      padding: PADDING,
      legend: { show: false },
      cursor: { drag: { x: false }, points: { show: false } },
      scales: { y: { dir: -1, range: () => [0, latest.current.cells.length] } },
      axes: [
        timeAxis(),
        {
          ...axis(),
          size: 24 + 6 * Math.max(...map.Rows.map((row) => label(row.Partition).length)),
          grid: { show: false },
          splits: () => latest.current.cells.map((_, row) => row + 0.5),
          values: () => latest.current.map.Rows.map((row) => label(row.Partition)),
        },
      ],
      series: [{}, { paths: () => null, points: { show: false } }],
      hooks: {
        draw: [(shown) => paint(shown, latest.current.map, latest.current.cells)],
        setCursor: [point],
      },
    }),
  })}
    <footer class="pager muted">
      <span>${pointed || `A cell shows the highest rate within ${duration(map.StepSeconds)}.`}</span>
      <span class="row">0<span class="heat-scale"></span>${count(READS_MAX)} reads or ${count(WRITES_MAX)} writes per second</span>
    </footer>`;
}
