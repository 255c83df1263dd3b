import { html, nothing } from 'lit';
import { priorityName } from '../core/admission.js';
import { count, dollars, duration, gpusOfMilli, mib, plural, trim } from '../core/format.js';
import { link } from '../core/router.js';
import { bar, dateMark } from './marks.js';
import { detail, filledColumns } from './table.js';

/** @import { LimitUse, Queue, Column } from 'types/queue-columns.js' */

/** @param {number} milli */
const gpus = (milli) => plural(milli / 1000, 'GPU');

/** @param {unknown[]} limits of which those that are not set are falsy */
const joined = (...limits) => limits.filter(Boolean).join(', ') || '–';

/** @param {Queue['status']} status @param {string} setting */
const fromAbove = (status, setting) => status.inherited.find((one) => one.setting === setting);

/** @param {Queue['status']} status @param {string} setting @param {(value: string) => string} text */
function inherited(status, setting, text) {
  const found = fromAbove(status, setting);
  return found && `${text(found.value)} (from ${found.from})`;
}

/**
 * Sums over each queue and those below it, as the server does for borrowing.
 * @param {Queue[]} queues
 * @param {(queue: Queue) => number} value
 */
function subtreeSum(queues, value) {
  /** @type {Map<string, number>} */
  const sums = new Map();
  for (const queue of queues) {
    for (const path = queue.metadata.name.split('/'); path.length; path.pop()) {
      sums.set(path.join('/'), (sums.get(path.join('/')) ?? 0) + value(queue));
    }
  }
  return (/** @type {Queue} */ queue) => sums.get(queue.metadata.name) ?? 0;
}

/** @param {LimitUse} one */
const limitText = ({ setting, unit, limit, used }) =>
  `${used === null ? '' : `${trim(used, 2)} of `}${trim(limit, 2)} ${unit}${setting.endsWith('-per-user') ? ' per user' : ''}`;

/** @param {Queue} queue */
const limitsAbove = ({ metadata, status }) => (status.limits ?? []).filter((one) => one.queue !== metadata.name);

/** @param {Queue} queue */
function budgets(queue) {
  const { metadata, spec, status } = queue;
  const perUser = status.limits?.find((one) => one.queue === metadata.name && one.setting === 'budget-per-user');
  const [[user, seconds] = ['', 0]] = Object.entries(status.spentPerUser ?? {}).sort((a, b) => b[1] - a[1]);
  /** @type {(text: string, ratio: number, refill: ?string) => unknown} */
  const budget = (text, ratio, refill) =>
    html`<div>${text}${bar(ratio, ratio >= 0.9 ? 'danger' : undefined)}${detail(refill && html`resets ${dateMark(refill)}`)}</div>`;
  const all = [
    spec.budgetGpuSeconds &&
      budget(
        `${trim(status.spentGpuSeconds / 3600, 2)} of ${trim(spec.budgetGpuSeconds / 3600)} GPU-hours`,
        status.spentGpuSeconds / spec.budgetGpuSeconds,
        status.budgetRefillsAt,
      ),
    spec.budgetDollars &&
      budget(
        `${dollars(status.spentDollars)} of ${dollars(spec.budgetDollars)}`,
        status.spentDollars / spec.budgetDollars,
        status.dollarsRefillAt,
      ),
    perUser &&
      budget(
        joined(limitText(perUser), user && `${user} has spent ${trim(seconds / 3600, 2)}`),
        seconds / spec.budgetPerUserGpuSeconds,
        perUser.resetsAt,
      ),
    ...limitsAbove(queue)
      .filter((one) => one.resetsAt)
      .map((one) => budget(`${limitText(one)} (from ${one.queue})`, (one.used ?? 0) / one.limit, one.resetsAt)),
  ].filter(Boolean);
  return all.length ? all : '–';
}

/**
 * @param {Queue[]} queues
 * @param {Queue[]} shown the rows
 * @returns {Column[]}
 */
export function useColumns(queues, shown = queues) {
  const held = subtreeSum(queues, (one) => one.status.heldGpuMilli);
  const quota = subtreeSum(queues, (one) => one.spec.quotaGpuMilli);
  const scale = Math.max(1, ...queues.map(held), ...queues.map(quota));
  /** @type {(tone: string, title: string, milli: number) => unknown} */
  const part = (tone, title, milli) =>
    milli > 0
      ? html`<i data-tone=${tone} title=${`${gpus(milli)} ${title}`} .style=${`--w:${(milli * 100) / scale}%`}></i>`
      : nothing;
  /** @type {(tone: string, milli: number) => unknown} */
  const amount = (tone, milli) =>
    milli ? html`<span class="state" data-tone=${tone} data-shape="square"><i></i>${gpusOfMilli(milli)}</span>` : '0';
  /** @type {Column[]} */
  const columns = [
    [
      'Queue',
      ({
        metadata: { name },
        status,
      }) => html`<a class="name" data-queue=${name} href=${link('jobs', '', { queue: name })}>${name}</a>
      ${status.pausedBy ? html`<span class="badge why">${status.pausedBy === name ? 'paused' : `paused by ${status.pausedBy}`}</span>` : nothing}`,
    ],
    [
      'GPUs',
      (one) =>
        html`<div class="split" aria-hidden="true">${part('running', 'within quota', held(one) - one.status.borrowedGpuMilli)}${part(
          'changing',
          'borrowed',
          one.status.borrowedGpuMilli,
        )}${part('idle', 'of quota unused', quota(one) - held(one))}</div>`,
      'share',
    ],
    ['Quota', (one) => (quota(one) ? amount('idle', quota(one)) : 'none'), 'num'],
    [
      'Owns',
      ({ spec, status }) =>
        spec.owns === 'none'
          ? '–'
          : html`${spec.owns}${status.unknownOwnNodes ? html`<small class="late">no such node yet: ${status.unknownOwnNodes}</small>` : nothing}`,
      'mono',
    ],
    ['In use', (one) => amount('running', held(one)), 'num'],
    [
      'Borrowed',
      ({ spec, status }) =>
        html`${amount('changing', status.borrowedGpuMilli)}${detail(spec.borrowGpuMilli >= 0 && `at most ${gpusOfMilli(spec.borrowGpuMilli)}`)}`,
      'num',
    ],
    ['Wanted', ({ status }) => gpusOfMilli(status.pendingGpuMilli), 'num'],
    ['Budget', budgets],
    [
      'Running jobs',
      ({ status }) =>
        html`${count(status.running + status.scheduled)}${detail(status.finished && `${count(status.finished)} finished`)}`,
      'num',
    ],
    [
      'Pending jobs',
      ({ metadata, status }) =>
        status.pending
          ? html`<a class="quiet-link" href=${link('jobs', '', { queue: metadata.name, state: 'PENDING' })}>${count(status.pending)}</a>
      ${detail(joined(status.held && `${count(status.held)} held`, `oldest ${duration(status.oldestPendingSeconds)}`))}`
          : '0',
      'num',
    ],
  ];
  return filledColumns(columns, shown);
}

/** @type {Column[]} */
export const RULE_COLUMNS = [
  ['Queue', ({ metadata }) => metadata.name, 'name'],
  ['Members', ({ status }) => status.admission.members.join(', ') || 'everyone'],
  [
    'Highest priority',
    ({ status: { admission } }) => (admission.maxPriority === null ? 'any' : priorityName(admission.maxPriority)),
  ],
  [
    'Default time',
    ({ status: { admission } }) => duration(admission.defaultTimeSeconds || admission.maxTimeSeconds || null),
    'num',
  ],
  ['Maximum time', ({ status }) => duration(status.admission.maxTimeSeconds || null), 'num'],
  ['Nodes', ({ status }) => status.admission.nodeSelector ?? 'all'],
  ['Maximum grace', ({ status }) => duration(status.admission.maxGraceSeconds || null), 'num'],
  [
    'Default per GPU',
    ({ spec, status: { admission } }) =>
      joined(
        admission.cpuMilliPerGpu && plural(admission.cpuMilliPerGpu / 1000, 'core'),
        admission.memoryMibPerGpu && mib(admission.memoryMibPerGpu),
        spec.powerWatts && `${count(spec.powerWatts)} W`,
      ),
  ],
  [
    'Maximum per user',
    ({ spec, status: { admission } }) =>
      joined(
        spec.maxGpuMilliPerUser && gpus(spec.maxGpuMilliPerUser),
        spec.maxJobsPerUser && `${count(spec.maxJobsPerUser)} running`,
        admission.maxWaitingPerUser && `${count(admission.maxWaitingPerUser)} waiting`,
      ),
  ],
  [
    'Maximum in all',
    ({ spec }) =>
      joined(
        spec.maxGpuMilli && gpus(spec.maxGpuMilli),
        spec.maxJobsRunning && `${count(spec.maxJobsRunning)} running`,
        spec.maxMemoryMib && `${mib(spec.maxMemoryMib)} memory`,
        spec.maxStorageMib && `${mib(spec.maxStorageMib)} storage`,
        spec.maxNetworkMbps && `${count(spec.maxNetworkMbps)} Mbit/s`,
        spec.lendGpuMilli >= 0 && `${gpus(spec.lendGpuMilli)} lent`,
      ),
  ],
  [
    'Limits from above',
    (queue) =>
      joined(
        ...limitsAbove(queue)
          .filter((one) => !one.resetsAt)
          .map((one) => `${one.setting} ${limitText(one)} (from ${one.queue})`),
      ),
  ],
  [
    'Idle GPUs',
    ({ spec, status }) =>
      joined(
        spec.idleGpusSeconds && `${spec.idleAction} after ${duration(spec.idleGpusSeconds)}`,
        inherited(status, 'idle-gpus', (time) => `${fromAbove(status, 'idle-action')?.value} after ${time}`),
      ),
  ],
  [
    'Tier',
    ({ spec, status }) =>
      joined(
        spec.tier || inherited(status, 'tier', (tier) => tier),
        spec.protected ? 'protected' : inherited(status, 'protected', () => 'protected'),
      ),
  ],
  ['Weight', ({ spec }) => (spec.weight === 1 ? '–' : spec.weight), 'num'],
];
