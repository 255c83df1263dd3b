// What people ask about a job first: its size, its step and loss, and when it starts or ends.
import { html, nothing } from 'lit';
import { lossName } from '../core/curves.js';
import { count, duration, now, plural } from '../core/format.js';

/** @import { Progress } from 'types/job-words.js' */

/** Turns the API's `1x4` into "4 GPUs". @param {string} request */
export const requestText = (request) =>
  request
    .split(' + ')
    .map((role) => {
      const [, workers, each, type] = /^(\d+)x(\S+) ?(.*)$/.exec(role) ?? [];
      if (!workers) return role;
      const unit = type === 'cpu' ? 'CPU' : `${type} GPU`.trim();
      const text = Number.isNaN(Number(each)) ? `MIG ${each} ${type}`.trim() : plural(Number(each), unit);
      return workers === '1' ? text : `${workers} × ${text}`;
    })
    .join(' + ');

/** The API gives null for NaN and infinity. @param {?number | undefined} value */
export function metricMark(value) {
  if (value === undefined) return '–';
  if (value === null) return html`<span class="badge nan" title="not a number, or infinite">NaN</span>`;
  return String(Number.isInteger(value) ? value : Number(value.toPrecision(6)));
}

/** @param {?Progress} [progress] */
export const lossMark = (progress) => metricMark(progress?.scalars[lossName(Object.keys(progress.scalars)) ?? '']);

/** @param {?{step: ?number, of: ?number}} [progress] */
export const stepText = (progress) => `${count(progress?.step)}${progress?.of ? ` of ${count(progress.of)}` : ''}`;

/** From ten minutes on, seconds are noise. @param {number} millis */
function until(millis) {
  const seconds = (millis - now()) / 1000;
  return seconds >= 600 && seconds < 3600 ? `${Math.ceil(seconds / 60)}m` : duration(seconds);
}

/**
 * The earlier of a job's last step and its time limit; empty if it has neither.
 * @param {string | undefined} lastStepAt
 * @param {number} limitAt 0 or NaN for none
 */
export function timeLeft(lastStepAt, limitAt) {
  const doneAt = Date.parse(lastStepAt ?? '');
  if (doneAt && !(limitAt && limitAt < doneAt)) return `about ${until(doneAt)}`;
  return limitAt ? `at most ${until(limitAt)}` : '';
}

/**
 * @param {{spec: {time: {limitSeconds: ?number}}, status: {state: string, startedAt: ?string, tasks: unknown}}} job
 * @param {?Progress} [progress]
 */
export function timeLeftMark({ spec, status }, progress) {
  if (status.state !== 'RUNNING' || status.tasks) return '–';
  const limit = spec.time.limitSeconds;
  const limitAt = limit ? Date.parse(status.startedAt ?? '') + limit * 1000 : 0;
  const doneAt = Date.parse(progress?.lastStepAt ?? '');
  return html`${timeLeft(progress?.lastStepAt, limitAt) || 'unknown'}${
    limitAt && doneAt > limitAt ? html`<small class="late">its steps need about ${until(doneAt)}</small>` : nothing
  }`;
}

/** @param {?{p50: ?string}} estimate */
export const startText = (estimate) =>
  estimate?.p50 ? `starts in about ${until(Date.parse(estimate.p50))}` : 'no forecast';

/** @param {?{values?: Record<string, string>}} [task] */
export const valuesText = (task) =>
  Object.entries(task?.values ?? {})
    .map((pair) => pair.join('='))
    .join(' ');
