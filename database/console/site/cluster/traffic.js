// The figures and plots of what DescribeAvailability reports.
import { callAsOperator, serverMillis } from '../api/client.js';
import { count, duration, millis, percent, rate, time } from '../ui/format.js';
import { useLoad } from '../ui/hooks.js';
import { html } from '../ui/html.js';
import { figure, notice } from '../ui/parts.js';
import { plotCard, POINTS_MIN } from '../ui/plot.js';
import { missingNodes, REFRESH_MILLIS, useAnswer } from './calls.js';

/** A step that is younger would show as a drop. */
export const YOUNG_SECONDS = 10;
/** The canaries' latest probes of each node. */
const CANARY_REQUEST = { Measure: 'CANARY', From: -20, StepSeconds: 10, Subjects: 200 };
const NAMED_NODES_MAX = 3;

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
    missingNodes(Nodes),
    damaged.length > 0 && notice(`Damaged records of these nodes are left out: ${damaged.join(', ')}.`, 'warn'),
    IncompleteBefore !== undefined &&
      notice(`The figures are incomplete before ${time(IncompleteBefore)}. Choose a shorter time span.`, 'warn'),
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
export function trafficCards(answer) {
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
  // An outage has no requests that could fail, so it has a line of its own.
  const answered = {
    label: 'Uptime',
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
      label: 'System errors',
      hue: 'bad',
      values: points.map((point) => perSecond(together(point).failed, point.Time)),
      isFilled: true,
    },
    {
      label: 'Throttled requests',
      hue: 'warn',
      values: points.map(({ Reads, Writes, Time }) => perSecond(Reads.Throttled + Writes.Throttled, Time)),
    },
  ];
  const parts = [...both((tally) => tally.Availability), answered, objective];
  return {
    requests: plotCard('Requests per second', times, requests, rate),
    latency: plotCard('Latency', times, latencies, millis),
    availability: plotCard('Availability', times, parts, percent, nearOne),
    errors: plotCard('Errors and throttled requests per second', times, troubles, rate),
  };
}

/** @param {Availability} answer */
export const trafficPlots = (answer) => html`<div class="columns two">${Object.values(trafficCards(answer))}</div>`;

export const useCanaries = () => useAnswer('DescribeAvailability', CANARY_REQUEST).value;

/**
 * Shows the lower of two parts: of the requests that succeeded, and of the time without an outage.
 * @param {Availability} answer @param {Availability | undefined} canaries
 */
export function availabilityFigure(answer, canaries) {
  const { SilentSeconds, MeasuredSeconds, Objective } = answer;
  const ofRequests = together(answer).availability;
  const part =
    SilentSeconds > 0 ? Math.min(ofRequests ?? 1, Math.max(0, 1 - SilentSeconds / MeasuredSeconds)) : ofRequests;
  const failing = [...new Set(canaries?.Subjects.filter((each) => together(each).failed > 0).map((each) => each.Name))];
  const mostFail = canaries !== undefined && (together(canaries).availability ?? 1) < 0.5;
  const isMissed = (part ?? 1) < Objective;
  const where = failing.length > NAMED_NODES_MAX ? `${failing.length} nodes` : failing.sort().join(', ');
  const notes = [
    `Objective ${percent(Objective)}`,
    SilentSeconds > 0 && `outage ${duration(SilentSeconds)}`,
    failing.length > 0 && `canaries fail at ${where}`,
  ];
  return figure(
    'Availability',
    mostFail && !isMissed ? 'Failing' : percent(part),
    notes.filter(Boolean).join('; '),
    mostFail || isMissed ? 'bad' : failing.length > 0 ? 'warn' : 'plain',
  );
}

/** @param {Availability} answer */
export function requestFigures(answer) {
  const { requests, failed } = together(answer);
  return [
    figure('Requests', count(requests), `${count(failed)} failed`),
    figure('Read latency, p99', millis(answer.Reads.P99Millis), `p50 ${millis(answer.Reads.P50Millis)}`),
    figure('Write latency, p99', millis(answer.Writes.P99Millis), `p50 ${millis(answer.Writes.P50Millis)}`),
  ];
}
