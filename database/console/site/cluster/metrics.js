// The plots of what DescribeNodeMetrics and DescribeTableMetrics report.
import { POINTS_MIN } from '../ui/plot.js';

/** @typedef {Pick<NodeMetrics, 'From' | 'To' | 'StepSeconds' | 'Series'>} Metrics */

/** @type {[number, string][]} */
export const METRIC_SPANS = [
  [900, '15 min'],
  [3_600, '1 h'],
  [86_400, '24 h'],
];

/**
 * Returns when each step begins, without the time before anything was recorded.
 * @param {Metrics} metrics @param {number} since @param {number} until
 */
export function stepTimes({ From, StepSeconds }, since, until) {
  const all = Array.from({ length: Math.floor((until - From) / StepSeconds) + 1 }, (_, i) => From + i * StepSeconds);
  return all.filter((began, i) => began + StepSeconds > since || i >= all.length - POINTS_MIN);
}

/**
 * Returns the values of a metric by the times of their steps.
 * @param {Metrics} metrics @param {string} name @param {string} [index]
 */
export function valuesOf({ Series }, name, index) {
  const found = Series.find((each) => each.Name === name && each.Index === index);
  return new Map(found?.Datapoints.map(({ Time, Value }) => [Time, Value]));
}
