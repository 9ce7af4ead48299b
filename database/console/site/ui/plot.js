// Plots over time, by uPlot.
import { h } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { bytes, count, time } from './format.js';
import { useLoad } from './hooks.js';
import { html, loadLibrary } from './html.js';
import { card, failure } from './parts.js';
import { colour, useTheme } from './theme.js';

/** @import uPlot from 'uplot' */
/**
 * @typedef {object} PlotProps
 * @property {string} label
 * @property {string} [key] the plot is built again when it changes
 * @property {number} height
 * @property {uPlot.AlignedData} data
 * @property {() => Omit<uPlot.Options, 'width' | 'height'>} options read again when label, height or theme change
 */

/** The right side has room for half of the last time label. @type {uPlot.Padding} */
export const PADDING = [12, 28, 0, 0];

/** A young history gets this much of the time axis. */
export const POINTS_MIN = 12;

/** The distances between ticks that a format shows as round numbers. @type {Map<unknown, number[]>} */
const TICK_STEPS = new Map([
  [bytes, Array.from({ length: 56 }, (_, power) => 2 ** power)],
  [count, Array.from({ length: 45 }, (_, i) => [1, 2, 5][i % 3] * 10 ** Math.floor(i / 3))],
]);

const loadUPlot = () => Promise.all([loadLibrary('uplot/uPlot.min.css'), loadLibrary('uplot/uPlot.iife.min.js')]);

/** @param {PlotProps} props */
function Plot({ label, height, data, options }) {
  const element = useRef(/** @type {HTMLDivElement | null} */ (null));
  const instance = useRef(/** @type {uPlot | null} */ (null));
  const library = useLoad(loadUPlot, []);
  const theme = useTheme();
  useLayoutEffect(() => {
    const box = element.current;
    if (!library.value || !box) {
      return undefined;
    }
    const created = new window.uPlot({ ...options(), width: box.clientWidth, height }, data, box);
    const resizes = new ResizeObserver(() => created.setSize({ width: box.clientWidth, height }));
    resizes.observe(box);
    instance.current = created;
    return () => {
      resizes.disconnect();
      created.destroy();
    };
  }, [library.value, theme, label, height]);
  useLayoutEffect(() => instance.current?.setData(data), [data]);
  return html`${failure(library.error)}<div class="plot" role="img" aria-label=${label} ref=${element} style=${{ minHeight: `${height}px` }}></div>`;
}

/** @param {PlotProps} props */
export const plot = (props) => h(Plot, props);

/** @returns {uPlot.Axis} */
export const axis = () => ({
  stroke: colour('muted'),
  font: `11px ${getComputedStyle(document.body).fontFamily}`,
  grid: { stroke: colour('line'), width: 1 },
  ticks: { show: false },
});

/** @returns {uPlot.Axis} */
export const timeAxis = () => ({
  ...axis(),
  size: 28,
  space: 80,
  grid: { show: false },
  values: (_plot, ticks, _axis, _space, step) =>
    ticks.map((tick) => (step >= 86_400 ? time(tick).slice(5, 10) : time(tick).slice(11, step >= 60 ? 16 : 19))),
});

/** @typedef {{label: string, hue: string, values: (number | undefined)[], isDashed?: boolean, isFilled?: boolean}} Line */

/**
 * Its legend shows the values under the pointer, or else the latest ones.
 * @param {string} label
 * @param {number[]} times
 * @param {Line[]} lines an undefined value leaves a gap
 * @param {(value: number) => string} format
 * @param {uPlot.Range.Function} [range]
 */
export function plotCard(label, times, lines, format, range = (_plot, _min, max) => [0, max * 1.1 || 1]) {
  const incrs = TICK_STEPS.get(format);
  const drawn = plot({
    label,
    key: lines.map((line) => line.label).join(),
    height: 170,
    data: [times, ...lines.map(({ values }) => values.map((value) => value ?? null))],
    options: () => ({
      padding: PADDING,
      cursor: { y: false, drag: { x: false }, sync: { key: 'time' } },
      legend: { markers: { dash: (_plot, series) => (lines[series - 1]?.isDashed ? 'dashed' : 'solid') } },
      scales: { y: { range } },
      axes: [timeAxis(), { ...axis(), size: 72, ...(incrs && { incrs }), values: (_plot, ticks) => ticks.map(format) }],
      series: [
        { label: ' ', class: 'time', value: (_plot, value) => (value === null ? '' : time(value)) },
        ...lines.map((line) => ({
          label: line.label,
          stroke: colour(line.hue),
          fill: line.isFilled ? colour(line.hue).replace(')', ', 0.1)') : undefined,
          width: line.isDashed ? 1 : 1.75,
          dash: line.isDashed ? [4, 4] : undefined,
          points: { show: false, size: 4, filter: lonePoints },
          value: legendValue(format),
        })),
      ],
    }),
  });
  return card(label, drawn);
}

/**
 * The last step may have no value yet, so the one before it also counts as the latest.
 * @param {(value: number) => string} format
 * @returns {uPlot.Series.Value}
 */
const legendValue = (format) => (shown, pointed, series, index) => {
  const values = shown.data[series];
  const value = index === null ? (values[values.length - 1] ?? values[values.length - 2]) : pointed;
  return typeof value === 'number' ? format(value) : '';
};

/**
 * A value between two gaps has no line, so it gets a dot.
 * @param {uPlot} shown
 * @param {number} series
 */
function lonePoints(shown, series) {
  const values = Array.from(shown.data[series], (value) => typeof value === 'number');
  return values.flatMap((has, i) => (has && !values[i - 1] && !values[i + 1] ? [i] : []));
}
