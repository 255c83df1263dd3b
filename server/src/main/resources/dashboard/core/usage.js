import { count, now, trim } from './format.js';

const HOUR_MILLIS = 3_600_000;

/** @type {Record<string, number>} how many periods of each length a report has */
export const PERIODS = { hour: 24, day: 30, month: 12 };

/**
 * The start of a report's period. Hours are those of UTC, as the history books them; days and months are local.
 * @param {string} step
 */
export function periodStart(step, index = 0) {
  const back = PERIODS[step] - 1 - index;
  const today = new Date(now());
  if (step === 'hour') return new Date((Math.floor(now() / HOUR_MILLIS) - back) * HOUR_MILLIS);
  return step === 'day'
    ? new Date(today.getFullYear(), today.getMonth(), today.getDate() - back)
    : new Date(today.getFullYear(), today.getMonth() - back);
}

/** @param {number} value */
export const amount = (value) =>
  value > 0 && value < 0.005 ? '<0.01' : count(Number(trim(value, value < 10 ? 2 : 0)));

/**
 * @param {number | null | undefined} value
 * @param {string} [unit]
 */
export const measured = (value, unit = '') =>
  typeof value === 'number' ? `${amount(value)} ${unit}`.trim() : 'not measured';
