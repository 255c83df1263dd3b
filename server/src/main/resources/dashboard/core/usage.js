import { count, now, trim } from './format.js';

const HOUR_MILLIS = 3_600_000;

/** The start of the last 24 booked hours, the current one included. */
export const dayStart = () => (Math.floor(now() / HOUR_MILLIS) - 23) * HOUR_MILLIS;

/** @param {number} value */
export const amount = (value) =>
  value > 0 && value < 0.005 ? '<0.01' : count(Number(trim(value, value < 10 ? 2 : 0)));

/**
 * @param {number | null | undefined} value
 * @param {string} [unit]
 */
export const measured = (value, unit = '') =>
  typeof value === 'number' ? `${amount(value)} ${unit}`.trim() : 'not measured';
