// The queues and priorities that a user can choose.
import { get, query } from './api.js';
import { mayUse, within } from './roles.js';

/** @import { Rules, Choices } from 'types/admission.js' */

const PRIORITIES = Object.entries({
  best_effort: 0,
  low: 100,
  batch: 400,
  normal: 500,
  production: 800,
  high: 900,
  critical: 1000,
});

/** @param {number} priority */
export const priorityName = (priority) => PRIORITIES.find(([, value]) => value === priority)?.[0] ?? String(priority);

/** @param {Rules} [rules] */
export const priorities = (rules) =>
  PRIORITIES.filter(([, value]) => value <= (rules?.maxPriority ?? value)).map(([name]) => name);

/**
 * @param {string} name a user
 * @param {AbortSignal} signal
 * @returns {Promise<Choices>}
 */
export async function queueChoices(name, signal) {
  /** @type {[{items: {metadata: {name: string}, status: {admission: Rules}}[]}, {items: {name: string, queues: string[], defaultQueue: string}[]}]} */
  const [queues, users] = await Promise.all([
    get('/api/v1/queues?limit=1000', signal),
    get(`/api/v1/users${query({ q: name })}`, signal),
  ]);
  const user = users.items.find((one) => one.name === name);
  const open = queues.items.filter(
    ({ metadata, status }) =>
      mayUse(metadata.name) &&
      (!user || !status.admission.members.length || user.queues.some((own) => within(metadata.name, own))),
  );
  return {
    rules: new Map(open.map((one) => [one.metadata.name, one.status.admission])),
    defaultQueue: user?.defaultQueue ?? 'default',
  };
}
