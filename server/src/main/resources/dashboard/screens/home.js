import { query } from '../core/api.js';
import { duration, localTimes } from '../core/format.js';
import { Part, html, nothing, polled } from '../core/part.js';
import { maySubmit, myName, within } from '../core/roles.js';
import { link } from '../core/router.js';
import { lossMark, requestText, startText, stepText, timeLeftMark } from '../parts/job-words.js';
import { lastError } from '../parts/last-error.js';
import { dateMark, empty, jobMark } from '../parts/marks.js';
import { taskCounts } from '../parts/job-row.js';
import { useColumns } from '../parts/queue-columns.js';
import { detail, listing, table } from '../parts/table.js';
import '../parts/free-gpus.js';

/** @import { Job, Column } from 'types/home.js' */
/** @import { Queue } from 'types/queue-columns.js' */

const STATUS =
  'state display request attempt retries runSeconds startedAt finishedAt message reason estimate tasks progress';
const FIELDS = ['metadata,spec.user,spec.queue,spec.realm,spec.time', ...STATUS.split(' ')].join(',status.');

/** @param {Job} job */
function title(job) {
  const { metadata, status } = job;
  return html`<a class="name" href=${link('job', String(metadata.id))}><span class="muted">${metadata.id}</span> ${metadata.name}</a>
    ${detail(status.tasks && taskCounts(job))}${detail(localTimes(status.reason?.message ?? status.message))}${lastError(job)}`;
}

/** @type {Column[]} */
const COMMON = [
  ['Job', title, 'lead'],
  ['State', ({ status }) => jobMark(status.state, status.display)],
  ['Request', ({ status }) => requestText(status.request)],
  ['Step', ({ status }) => stepText(status.progress), 'num'],
  ['Loss', ({ status }) => lossMark(status.progress), 'num'],
  ['Run', ({ status }) => duration(status.runSeconds && status.state !== 'PENDING' ? status.runSeconds : null), 'num'],
];

/** @type {Column[]} */
const ACTIVE = [
  ...COMMON,
  [
    'Time left',
    (job) => (job.status.state === 'PENDING' ? startText(job.status.estimate) : timeLeftMark(job, job.status.progress)),
    'num',
  ],
];

/** @type {Column[]} */
const ENDED = [...COMMON, ['Ended', ({ status }) => dateMark(status.finishedAt), 'num']];

/** @param {HomeScreen} host @param {string} path */
const fresh = (host, path) => polled(host, `/api/v1/${path}`, 2_000);

/** @param {string} state @param {string} sort @param {number} limit */
const ownJobs = (state, sort, limit) =>
  `jobs${query({ user: myName(), state, sort, withoutTasks: true, limit, fields: FIELDS })}`;

/** Where an ordinary user begins: free GPUs, their jobs, and the quota and budget of their queues. */
class HomeScreen extends Part {
  active = fresh(this, ownJobs('active', 'activity', 20));
  ended = fresh(this, ownJobs('finished', '-status.finishedAt', 5));
  users = fresh(this, `users${query({ q: myName() })}`);
  queues = fresh(this, 'queues?limit=1000');

  render() {
    return html`<div class="screen-head"><h1>My work</h1><span class="grow"></span>
        <a class="button" href=${link('jobs', '', { user: myName() })}>All my jobs</a>
        ${maySubmit() ? html`<a class="button primary" href="#/submit">Submit a job</a>` : nothing}</div>
      <div class="stack">
        <free-gpus></free-gpus>
        <section class="panel" data-active><header><h2>Running and waiting</h2></header>
          ${listing(this.active, ACTIVE, empty('No job of yours runs or waits', html`Start one with <code>stoker submit job.yaml</code>.`))}</section>
        <section class="panel" data-ended><header><h2>Ended</h2></header>${listing(this.ended, ENDED, empty('None yet', ''))}</section>
        <section class="panel" data-quota><header><h2>Quota and budget</h2></header>${this.quota()}</section></div>`;
  }

  /** The user's queues, and those above them, whose limits bind too. */
  quota() {
    /** @type {Queue[]} */
    const all = this.queues.value?.items ?? [];
    const me = this.users.value?.items.find((/** @type {{name: string}} */ user) => user.name === myName());
    /** @type {string[]} */
    const names = [
      me?.defaultQueue,
      ...(me?.queues ?? []),
      ...(this.active.value?.items ?? []).map((/** @type {Job} */ job) => job.spec.queue),
    ].filter(Boolean);
    const own = all.filter(({ metadata }) => names.some((name) => within(name, metadata.name)));
    const shown = own.length ? own : all;
    return all.length ? table(useColumns(all, shown), shown) : listing(this.queues, [], nothing);
  }
}
customElements.define('home-screen', HomeScreen);
