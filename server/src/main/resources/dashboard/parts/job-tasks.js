import { get, query } from '../core/api.js';
import { count } from '../core/format.js';
import { Fresh, html, nothing } from '../core/part.js';
import { mayReadLog } from '../core/roles.js';
import { link } from '../core/router.js';
import { JobPanel } from './job-panel.js';
import { jobMark } from './marks.js';
import { listing } from './table.js';

/**
 * @typedef {object} Task
 * @property {number} id
 * @property {string} name
 * @property {string} state
 * @property {?number} exitCode
 * @property {?number} step
 * @property {Record<string, string>} values
 * @property {Record<string, ?number>} metrics
 * @typedef {import('./table.js').Column<Task>} Column
 */

const MAX_TASKS = 1_000;
const MAX_METRICS = 64;

/** @param {Task[]} tasks @param {'values' | 'metrics'} field */
const names = (tasks, field) => [...new Set(tasks.flatMap((task) => Object.keys(task[field])))];

/** @param {Task} task @param {string} name */
function metric({ metrics }, name) {
  if (!Object.hasOwn(metrics, name)) return '–';
  const value = metrics[name] ?? Number.NaN;
  return String(Number.isInteger(value) ? value : Number(value.toPrecision(6)));
}

/** An array's tasks with their values and last metrics, as `stoker tasks` lists them. */
class JobTasks extends JobPanel {
  tasks = new Fresh(
    this,
    (/** @type {AbortSignal} */ signal) => get(this.url(`tasks${query({ limit: MAX_TASKS })}`), signal),
    5_000,
  );

  render() {
    const { metadata, spec } = this.job;
    /** @type {Task[]} */
    const tasks = this.tasks.value?.items ?? [];
    const metrics = names(tasks, 'metrics').sort();
    /** @type {Column[]} */
    const columns = [
      ['Task', (task) => html`<a class="quiet-link mono" href=${link('job', String(task.id))}>${task.name}</a>`],
      ['State', (task) => jobMark(task.state)],
      ['Exit code', (task) => task.exitCode ?? '–', 'num'],
      ...names(tasks, 'values').map((name) => /** @type {Column} */ ([name, (task) => task.values[name], 'mono'])),
      ['Step', (task) => task.step ?? '–', 'num'],
      ...metrics
        .slice(0, MAX_METRICS)
        .map((name) => /** @type {Column} */ ([name, (task) => metric(task, name), 'num'])),
    ];
    return html`<section class="panel"><header><h2>Tasks</h2><span class="grow"></span><code class="mono">stoker tasks ${metadata.id}</code></header>
      <div class="body flush">${listing(this.tasks, columns, nothing)}</div>
      ${metrics.length > MAX_METRICS ? html`<p class="pager muted">The first ${MAX_METRICS} of ${count(metrics.length)} metrics</p>` : nothing}
      ${mayReadLog(spec) ? nothing : html`<p class="pager muted">Values and metrics are shown only to ${spec.user} and operators.</p>`}</section>`;
  }
}
customElements.define('job-tasks', JobTasks);
