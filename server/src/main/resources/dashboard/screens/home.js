import { get, query } from '../core/api.js';
import { duration } from '../core/format.js';
import { Fresh, Part, html, nothing } from '../core/part.js';
import { maySubmit, myName, within } from '../core/roles.js';
import { link } from '../core/router.js';
import { dateMark, empty, jobMark } from '../parts/marks.js';
import { useColumns } from '../parts/queue-columns.js';
import { detail, listing, table } from '../parts/table.js';

/**
 * @typedef {{metadata: {id: number, name: string}, spec: {queue: string}, status: {state: string, display: string, request: string, attempt: number,
 *   runSeconds: number, submittedAt: string, message: ?string, reason: ?{message: string}}}} Job
 */

/** @type {import('../parts/table.js').Column<Job>[]} */
const COLUMNS = [
  ['ID', ({ metadata }) => metadata.id, 'num'],
  [
    'Name',
    ({ metadata, status }) =>
      html`<a class="name" href=${link('job', String(metadata.id))}>${metadata.name}</a>${detail(status.reason?.message ?? status.message)}`,
  ],
  ['State', ({ status }) => jobMark(status.state, status.display)],
  ['Queue', ({ spec }) => spec.queue],
  ['Request', ({ status }) => status.request, 'mono'],
  ['Run', ({ status }) => duration(status.attempt ? status.runSeconds : null), 'num'],
  ['Submitted', ({ status }) => dateMark(status.submittedAt)],
];

/** @param {HomeScreen} host @param {string} path */
const fresh = (host, path) =>
  new Fresh(host, (/** @type {AbortSignal} */ signal) => get(`/api/v1/${path}`, signal), 2_000);

/** @param {string} state @param {number} limit */
const ownJobs = (state, limit) => `jobs${query({ user: myName(), state, withoutTasks: true, limit })}`;

/** Where an ordinary user begins: their jobs, and the quota and budget of their queues. */
class HomeScreen extends Part {
  active = fresh(this, ownJobs('active', 20));
  ended = fresh(this, ownJobs('finished', 5));
  users = fresh(this, `users${query({ q: myName() })}`);
  queues = fresh(this, 'queues?limit=1000');

  render() {
    return html`<div class="screen-head"><h1>My work</h1><span class="grow"></span>
        <a class="button" href=${link('jobs', '', { user: myName() })}>All my jobs</a>
        ${maySubmit() ? html`<a class="button primary" href="#/submit">Submit a job</a>` : nothing}</div>
      <div class="stack">
        <section class="panel" data-quota><header><h2>Quota and budget</h2></header>${this.quota()}</section>
        <section class="panel" data-active><header><h2>Running and waiting</h2></header>
          ${listing(this.active, COLUMNS, empty('No job of yours runs or waits', html`Start one with <code>stoker submit job.yaml</code>.`))}</section>
        <section class="panel" data-ended><header><h2>Ended</h2></header>${listing(this.ended, COLUMNS, empty('None yet', ''))}</section></div>`;
  }

  /** The user's queues, and those above them, whose limits bind too. */
  quota() {
    /** @type {import('../parts/queue-columns.js').Queue[]} */
    const all = this.queues.value?.items ?? [];
    const me = this.users.value?.items.find((/** @type {{name: string}} */ user) => user.name === myName());
    /** @type {string[]} */
    const names = [
      me?.defaultQueue,
      ...(me?.queues ?? []),
      ...(this.active.value?.items ?? []).map((/** @type {Job} */ job) => job.spec.queue),
    ].filter(Boolean);
    const own = all.filter(({ metadata }) => names.some((name) => within(name, metadata.name)));
    return all.length ? table(useColumns(all), own.length ? own : all) : listing(this.queues, [], nothing);
  }
}
customElements.define('home-screen', HomeScreen);
