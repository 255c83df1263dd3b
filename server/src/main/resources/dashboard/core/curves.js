// Reported metrics as points of a chart.

/** @import { Point } from 'types/curves.js' */

/** @param {Point[]} points */
export const hasSteps = (points) => points.every((point) => point.step !== null);

/**
 * Places points by step, or else by seconds since the first.
 * @param {Point[]} points
 * @param {boolean} byStep
 */
export function curve(points, byStep) {
  /** @type {{x: number, y: number}[]} */
  const kept = [];
  for (const { at, step, value } of points) {
    const x = byStep ? (step ?? 0) : (Date.parse(at) - Date.parse(points[0].at)) / 1000;
    // After a restart from a checkpoint, the repeated steps count.
    while (kept.length && kept[kept.length - 1].x >= x) kept.pop();
    kept.push({ x, y: value ?? Number.NaN });
  }
  return kept;
}

/** Whether a logarithmic scale can show all values. @param {Point[]} points */
export const isPositive = (points) => points.every(({ value }) => value === null || value > 0);

/** Finds the metric that people look at first. @param {string[]} names */
export const lossName = (names) => (names.includes('loss') ? 'loss' : names.find((name) => /loss/i.test(name)));
