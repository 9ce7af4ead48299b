// The plots of what DescribeAvailability tells.
import { callAsOperator, serverMillis } from '../api/client.js';
import { millis, percent, rate } from '../ui/format.js';
import { html } from '../ui/html.js';
import { card } from '../ui/parts.js';
import { linePlot } from '../ui/plot.js';

/** @type {[number, string][]} */
export const SPANS = [
  [900, '15 min'],
  [3_600, '1 h'],
  [86_400, '24 h'],
  [604_800, '7 d'],
  [7_776_000, '90 d'],
];

/** @param {number} seconds how far back @param {object} [more] */
export function describeAvailability(seconds, more) {
  const StepSeconds = seconds <= 3_600 ? seconds / 90 : Math.ceil(seconds / 288 / 300) * 300;
  return callAsOperator('DescribeAvailability', {
    From: Math.floor(serverMillis() / 1000) - seconds,
    StepSeconds,
    ...more,
  });
}

/** @param {Tallies} tallies */
export function together({ Reads, Writes }) {
  const requests = Reads.Requests + Writes.Requests;
  const failed = Reads.Failed + Writes.Failed;
  return { requests, failed, availability: requests > 0 ? 1 - failed / requests : undefined };
}

/** @param {Availability} answer */
export function trafficPlots({ Points, StepSeconds, Objective }) {
  const now = serverMillis() / 1000;
  // The step that has only just begun would show as a drop.
  const points = Points.filter((point) => now - point.Time >= Math.min(StepSeconds, 60));
  const times = points.map((point) => point.Time);
  const perSecond = (/** @type {number} */ number, /** @type {number} */ began) =>
    number / Math.min(StepSeconds, now - began);
  /** @type {(value: (tally: Tally, began: number) => number | undefined, style?: object, suffix?: string) => import('../ui/plot.js').Line[]} */
  const both = (value, style = {}, suffix = '') => [
    { label: `Reads${suffix}`, hue: 'reads', values: points.map((point) => value(point.Reads, point.Time)), ...style },
    {
      label: `Writes${suffix}`,
      hue: 'writes',
      values: points.map((point) => value(point.Writes, point.Time)),
      ...style,
    },
  ];
  const requests = both((tally, began) => perSecond(tally.Requests, began), { isFilled: true });
  const latencies = [
    ...both((tally) => tally.P99Millis, {}, ' p99'),
    ...both((tally) => tally.P50Millis, { isDashed: true }, ' p50'),
  ];
  const objective = { label: 'Objective', hue: 'muted', values: times.map(() => Objective), isDashed: true };
  /** @type {import('uplot').Range.Function} */
  const nearOne = (_plot, min) => [Math.max(0, 1 - (1 - min) * 2), 1 + (1 - min) / 5];
  const troubles = [
    {
      label: 'Failed',
      hue: 'bad',
      values: points.map((point) => perSecond(together(point).failed, point.Time)),
      isFilled: true,
    },
    {
      label: 'Throttled',
      hue: 'warn',
      values: points.map(({ Reads, Writes, Time }) => perSecond(Reads.Throttled + Writes.Throttled, Time)),
    },
  ];
  return html`<div class="columns two">
    ${card('Requests a second', linePlot('Requests a second', times, requests, rate))}
    ${card('Latency', linePlot('Latency', times, latencies, millis))}
    ${card('Availability', linePlot('Availability', times, [...both((tally) => tally.Availability), objective], percent, nearOne))}
    ${card('Failed and throttled, a second', linePlot('Failed and throttled requests', times, troubles, rate))}
  </div>`;
}
