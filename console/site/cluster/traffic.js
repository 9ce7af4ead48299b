// The plots of what DescribeAvailability tells.
import { callAsOperator, serverMillis } from '../api/client.js';
import { millis, percent, rate, time } from '../ui/format.js';
import { useLoad } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { card, notice } from '../ui/parts.js';
import { linePlot } from '../ui/plot.js';
import { unanswered } from './alarms.js';
import { REFRESH_MILLIS } from './calls.js';

/** A young history gets this much of the time axis. */
const POINTS_MIN = 12;
const YOUNG_SECONDS = 10;

/** @type {[number, string][]} */
export const SPANS = [
  [900, '15 min'],
  [3_600, '1 h'],
  [86_400, '24 h'],
  [604_800, '7 d'],
  [7_776_000, '90 d'],
];

/** @param {number} seconds how far back @param {object} more */
export function useAvailability(seconds, more) {
  const isRecent = seconds <= 3_600;
  const StepSeconds = isRecent ? seconds / 90 : Math.ceil(seconds / 288 / 300) * 300;
  return useLoad(
    (signal) => callAsOperator('DescribeAvailability', { From: -seconds, StepSeconds, ...more }, signal),
    [seconds, more],
    (isRecent ? 1 : 6) * REFRESH_MILLIS,
  );
}

/**
 * Says what an answer lacks.
 * @param {Availability} answer
 */
export function gaps({ Nodes, IncompleteBefore }) {
  const damaged = Nodes.filter((node) => node.Damaged).map((node) => node.Name);
  return [
    unanswered(Nodes.filter((node) => node.Answer !== 'ANSWERED').map((node) => node.Name)),
    damaged.length > 0 && notice(`Damaged records of these nodes are left out: ${damaged.join(', ')}.`, 'warn'),
    IncompleteBefore !== undefined &&
      notice(`The figures are incomplete before ${time(IncompleteBefore)}. Choose a shorter time.`, 'warn'),
  ];
}

/** @param {Tallies} tallies */
export function together({ Reads, Writes }) {
  const requests = Reads.Requests + Writes.Requests;
  const failed = Reads.Failed + Writes.Failed;
  return { requests, failed, availability: requests > 0 ? 1 - failed / requests : undefined };
}

/**
 * Leaves out the time before the history began, and a step that has only just begun without a failure: it would show as a
 * drop of requests.
 * @param {Availability} answer
 * @param {number} now
 */
function drawnPoints({ Points, StepSeconds, MeasuredSeconds }, now) {
  const hasSomething = (/** @type {Availability['Points'][number]} */ point) =>
    together(point).requests > 0 || point.SilentSeconds > 0 || point.Time + StepSeconds > now - MeasuredSeconds;
  const ended = Points.filter((point) => now - point.Time >= YOUNG_SECONDS || together(point).failed > 0);
  return ended.slice(ended.findIndex((point, i) => hasSomething(point) || i >= ended.length - POINTS_MIN));
}

/** @param {Availability} answer */
export function trafficPlots(answer) {
  const { StepSeconds, Objective } = answer;
  const now = serverMillis() / 1000;
  const points = drawnPoints(answer, now);
  const times = points.map((point) => point.Time);
  const perSecond = (/** @type {number} */ number, /** @type {number} */ began) =>
    number / Math.min(StepSeconds, Math.max(1, now - began));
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
  // A silence has no requests that could fail, so it has a line of its own.
  const answered = {
    label: 'Time with answers',
    hue: 'bad',
    values: points.map((point, i) =>
      [i - 1, i, i + 1].some((near) => points[near]?.SilentSeconds > 0)
        ? Math.max(0, 1 - perSecond(point.SilentSeconds, point.Time))
        : undefined,
    ),
  };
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
    ${card('Availability', linePlot('Availability', times, [...both((tally) => tally.Availability), answered, objective], percent, nearOne))}
    ${card('Failed and throttled, a second', linePlot('Failed and throttled requests', times, troubles, rate))}
  </div>`;
}
