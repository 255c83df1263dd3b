import { get, query } from '../core/api.js';
import { curve, hasSteps, isPositive, lossName } from '../core/curves.js';
import { count } from '../core/format.js';
import { Fresh, html, nothing, Watch } from '../core/part.js';
import { mayReadLog } from '../core/roles.js';
import { link, filters, refine, router } from '../core/router.js';
import { JobPanel } from './job-panel.js';
import { metricMark, valuesText } from './job-words.js';
import { jobMark } from './marks.js';
import { listing } from './table.js';
import './line-chart.js';

/** @import { Task, Column, Point, Value } from 'types/job-tasks.js' */

const MAX_TASKS = 1_000;
const MAX_METRICS = 64;
const MAX_CURVES = 24;
const MAX_COMPARED = 8;
const COLOURS = ['curve-b', 'curve-a', 'curve-c', 'curve-d'];
const LOWER_IS_BETTER = /loss|err|perplexity|second|latency|(^|[^a-z])(ppl|r?mse|mae|[wc]er|fid|nll|bpb)($|[^a-z])/i;

/** @param {Task[]} tasks @param {'values' | 'metrics'} field */
const names = (tasks, field) => [...new Set(tasks.flatMap((task) => Object.keys(task[field])))];

/** @param {string} name @returns {(task: Task) => number | null | undefined} */
const metricOf = (name) => (task) => (Object.hasOwn(task.metrics, name) ? task.metrics[name] : undefined);

/** Tasks with NaN or without a value come last in both directions. @param {Task[]} tasks @param {Value} value @param {boolean} down */
const sorted = (tasks, value, down) =>
  tasks.toSorted((one, other) => {
    const [a, b] = [value(one) ?? null, value(other) ?? null];
    if (a === null || b === null) return Number(a === null) - Number(b === null);
    const order = Number(a) - Number(b);
    return (Number.isNaN(order) ? String(a).localeCompare(String(b)) : order) * (down ? -1 : 1);
  });

/** A choice of the address, or undefined without one. @param {string} name */
const flag = (name) => (filters()[name] ? filters()[name] === 'true' : undefined);

/** An array's tasks: the curves of one metric, the best task by it, and all values and last metrics. */
class JobTasks extends JobPanel {
  route = new Watch(this, router, 'route');

  /** @type {Map<number, {stamp: string, metric: string, points: Point[]}>} */
  curves = new Map();

  tasks = new Fresh(
    this,
    async (/** @type {AbortSignal} */ signal) => {
      const page = await get(this.url(`tasks${query({ limit: MAX_TASKS })}`), signal);
      await this.readCurves(page.items, signal);
      return page;
    },
    5_000,
  );

  /** @param {Task[]} tasks */
  ranking(tasks) {
    const all = names(tasks, 'metrics').sort();
    const { search } = this.job.spec;
    const metric =
      filters().metric ?? search?.metric ?? lossName(all) ?? all.find((name) => name !== 'step_seconds') ?? '';
    const goal = search && metric === search.metric ? search.goal === 'max' : undefined;
    const highest = flag('highest') ?? goal ?? !LOWER_IS_BETTER.test(metric);
    const value = metricOf(metric);
    const ranked = sorted(tasks, value, highest).filter((task) => value(task) !== undefined);
    // A task that broke off has a value of an early step, which cannot be compared.
    const best =
      ranked.find((task) => task.best && highest === goal) ??
      ranked.find((task) => ['COMPLETED', 'RUNNING'].includes(task.state));
    return { all, metric, highest, value, ranked, best };
  }

  /** Reads the curves of the best tasks, and again only when a task has reported more. @param {Task[]} tasks @param {AbortSignal} signal */
  async readCurves(tasks, signal) {
    const { metric, value, ranked } = this.ranking(tasks);
    const read = async (/** @type {Task} */ task) => {
      const stamp = `${metric} ${task.step} ${value(task)}`;
      let known = this.curves.get(task.id);
      if (known?.stamp !== stamp) {
        const { items } = await get(`/api/v1/jobs/${task.id}/series${query({ name: metric })}`, signal);
        known = { stamp, metric, points: items[0]?.points ?? [] };
      }
      return /** @type {const} */ ([task.id, known]);
    };
    this.curves = new Map(await Promise.all(ranked.slice(0, MAX_CURVES).map(read)));
  }

  /** @param {Record<string, unknown>} change */
  choose(change) {
    refine(change);
    if ('highest' in change) this.tasks.refresh();
  }

  render() {
    const { metadata, spec } = this.job;
    const page = this.tasks.value;
    /** @type {Task[]} */
    const tasks = page?.items ?? [];
    const ranking = this.ranking(tasks);
    const column = filters().column ?? (ranking.metric ? `metric ${ranking.metric}` : 'Task');
    const down = flag('down') ?? (Boolean(ranking.metric) && ranking.highest);
    /** @type {Map<string, Value>} */
    const values = new Map();
    /** @type {(key: string, label: string, value: Value, cell: Column[1], style?: string) => Column} */
    const sortable = (key, label, value, cell, style) => {
      values.set(key, value);
      const sort = () => this.choose({ column: key, down: key === column && !down });
      return [label, cell, style, { sort, order: key === column ? (down ? 'descending' : 'ascending') : undefined }];
    };
    /** @type {(key: string, label: string, value: Value, style: string) => Column} */
    const plain = (key, label, value, style) => sortable(key, label, value, (task) => value(task) ?? '–', style);
    const columns = [
      sortable('Task', 'Task', (task) => task.index, taskLink),
      sortable(
        'State',
        'State',
        (task) => task.state,
        (task) => jobMark(task.state),
      ),
      plain('Exit code', 'Exit code', (task) => task.exitCode, 'num'),
      ...names(tasks, 'values').map((name) => plain(`value ${name}`, name, (task) => task.values[name], 'mono')),
      plain('Step', 'Step', (task) => task.step, 'num'),
      ...ranking.all
        .slice(0, MAX_METRICS)
        .map((name) =>
          sortable(`metric ${name}`, name, metricOf(name), (task) => metricMark(metricOf(name)(task)), 'num'),
        ),
    ];
    const items = sorted(tasks, values.get(column) ?? ((task) => task.index), down);
    return html`${ranking.ranked.length ? this.chart(ranking) : nothing}
      <section class="panel"><header><h2>Tasks</h2><span class="grow"></span>
      <a class="button small" href=${link('compare', '', {
        jobs: items
          .filter((task) => task.attempt)
          .slice(0, MAX_COMPARED)
          .map((task) => task.id)
          .join(),
      })}>Compare the top rows</a><code class="mono">stoker tasks ${metadata.id}</code></header>
      <div class="body flush">${listing({ value: page && { ...page, items }, problem: this.tasks.problem }, columns, nothing)}</div>
      ${ranking.all.length > MAX_METRICS ? html`<p class="pager muted">The first ${MAX_METRICS} of ${count(ranking.all.length)} metrics</p>` : nothing}
      ${mayReadLog(spec) ? nothing : html`<p class="pager muted">Values and metrics are shown only to ${spec.user} and operators.</p>`}</section>`;
  }

  /** @param {ReturnType<JobTasks['ranking']>} ranking */
  chart({ all, metric, highest, value, ranked, best }) {
    const drawn = ranked.slice(0, MAX_CURVES);
    /** @param {string | number} id */
    const pointsOf = (id) => {
      const known = this.curves.get(Number(id));
      return known && known.metric === metric ? known.points : [];
    };
    const points = drawn.flatMap((task) => pointsOf(task.id));
    const axis = hasSteps(points) ? 'step' : 'second';
    const log = isPositive(points) && !(flag('linear') ?? highest);
    const series = drawn.map((task, i) => ({
      name: String(task.id),
      label: task.name,
      colour: COLOURS[i] ?? 'idle',
      quiet: i >= COLOURS.length,
    }));
    const broken = ranked.filter((task) => value(task) === null).length;
    const { total } = this.tasks.value.metadata;
    /** @param {{target: HTMLSelectElement}} event */
    const pick = ({ target }) =>
      this.choose({ metric: target.value, highest: undefined, column: undefined, down: undefined });
    return html`<section class="panel"><header class="row"><h2>Best task${total > MAX_TASKS ? ` of the first ${count(MAX_TASKS)}` : ''}</h2>
      <span data-best>${
        !best || value(best) === null
          ? 'none'
          : html`${taskLink(best)} with ${metric} <b>${metricMark(value(best))}</b>${best.state === 'COMPLETED' ? nothing : html` ${jobMark(best.state)}`}
        <span class="mono">${valuesText(best)}</span>`
      }</span>
      ${broken ? html`<span class="badge nan">${count(broken)} with NaN</span>` : nothing}<span class="grow"></span>
      <button class="small" title="Reverse the ranking" @click=${() => this.choose({ highest: !highest })}>${highest ? 'Highest' : 'Lowest'}</button>
      <select aria-label="Metric" @change=${pick}>${all.map((name) => html`<option .selected=${name === metric} value=${name}>${name}</option>`)}</select>
      <button class="small" aria-pressed=${log} ?disabled=${!isPositive(points)} @click=${() => this.choose({ linear: log })}>Log scale</button></header>
      <div class="body"><line-chart whole ?log=${log} axis=${axis} .series=${series} .stamp=${this.curves}
        .source=${(/** @type {string} */ id) => curve(pointsOf(id), axis === 'step')}
        label=${`${metric} by ${axis} of ${drawn.map((task) => task.name).join(', ')}`}></line-chart>
      ${ranked.length > MAX_CURVES ? html`<p class="faint">Curves of the best ${MAX_CURVES} of ${count(ranked.length)} tasks</p>` : nothing}</div></section>`;
  }
}
customElements.define('job-tasks', JobTasks);

/** @param {Task} task */
function taskLink(task) {
  return html`<a class="quiet-link mono" href=${link('job', String(task.id))}>${task.name}</a>`;
}
