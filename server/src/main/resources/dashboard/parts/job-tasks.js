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

/** @import { Task, Column, Point, Metric, Ranking } from 'types/job-tasks.js' */

const MAX_TASKS = 1_000;
const MAX_METRICS = 64;
const MAX_CURVES = 24;
const MAX_COMPARED = 8;
const COLOURS = ['curve-b', 'curve-a', 'curve-c', 'curve-d'];
const LOWER_IS_BETTER = /loss|err|perplexity|second|latency|(^|[^a-z])(ppl|r?mse|mae|[wc]er|fid|nll|bpb)($|[^a-z])/i;

/** @param {string} name @returns {(task: Task) => number | null | undefined} */
const metricOf = (name) => (task) => (Object.hasOwn(task.metrics, name) ? task.metrics[name] : undefined);

/** A choice of the address, or undefined without one. @param {string} name */
const flag = (name) => (filters()[name] ? filters()[name] === 'true' : undefined);

/** An array's tasks: the curves of one metric, the best task by it, and all values and last metrics. */
class JobTasks extends JobPanel {
  route = new Watch(this, router, 'route');

  /** @type {Map<number, {stamp: string, metric: string, points: Point[]}>} */
  curves = new Map();

  tasks = new Fresh(this, (/** @type {AbortSignal} */ signal) => this.read(signal), 5_000);

  /** @param {AbortSignal} signal */
  async read(signal) {
    /** @param {string} sort */
    const sorted = (sort) => get(this.url(`tasks${query({ sort, limit: MAX_TASKS })}`), signal);
    /** @type {Metric[]} */
    const all = (await get(this.url('task-metrics?limit=1000'), signal)).items;
    const names = all.map(({ name }) => name);
    const { search } = this.job.spec;
    const metric =
      filters().metric ?? search?.metric ?? lossName(names) ?? names.find((name) => name !== 'step_seconds') ?? '';
    const goal = search && metric === search.metric ? search.goal === 'max' : undefined;
    const highest = flag('highest') ?? goal ?? !LOWER_IS_BETTER.test(metric);
    const order = metric ? `${highest ? '-' : ''}metrics.${metric}` : 'index';
    const sort = filters().sort ?? order;
    const top = await sorted(order);
    /** @type {Task[]} */
    const ranked = top.items.filter((/** @type {Task} */ task) => metricOf(metric)(task) !== undefined);
    // A task that broke off has a value of an early step, which cannot be compared.
    const best =
      ranked.find((task) => task.best && highest === goal) ??
      ranked.find((task) => ['COMPLETED', 'RUNNING'].includes(task.state));
    await this.readCurves(metric, ranked, signal);
    return { ...(sort === order ? top : await sorted(sort)), sort, all, metric, highest, ranked, best };
  }

  /** Reads the curves of the best tasks, and again only when a task has reported more. @param {string} metric @param {Task[]} ranked @param {AbortSignal} signal */
  async readCurves(metric, ranked, signal) {
    const read = async (/** @type {Task} */ task) => {
      const stamp = `${metric} ${task.step} ${task.metrics[metric]}`;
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
    if (!('linear' in change)) this.tasks.refresh();
  }

  render() {
    const { metadata, spec } = this.job;
    /** @type {Ranking & {items: Task[], sort: string}} */
    const page = this.tasks.value ?? { items: [], all: [], ranked: [] };
    const { items, all, sort } = page;
    /** @type {(key: string, label: string, cell: Column[1], style?: string) => Column} */
    const sortable = (key, label, cell, style) => [
      label,
      cell,
      style,
      {
        sort: () => this.choose({ sort: sort === key ? `-${key}` : key }),
        order: { [key]: 'ascending', [`-${key}`]: 'descending' }[sort],
      },
    ];
    const columns = [
      sortable('index', 'Task', taskLink),
      sortable('state', 'State', (task) => jobMark(task.state)),
      sortable('exitCode', 'Exit code', (task) => task.exitCode ?? '–', 'num'),
      ...Object.keys(items[0]?.values ?? {}).map((name) =>
        sortable(`values.${name}`, name, (task) => task.values[name], 'mono'),
      ),
      sortable('step', 'Step', (task) => task.step ?? '–', 'num'),
      ...all
        .slice(0, MAX_METRICS)
        .map(({ name }) => sortable(`metrics.${name}`, name, (task) => metricMark(metricOf(name)(task)), 'num')),
    ];
    return html`${page.ranked.length ? this.chart(page) : nothing}
      <section class="panel"><header><h2>Tasks</h2><span class="grow"></span>
      <a class="button small" href=${link('compare', '', {
        jobs: items
          .filter((task) => task.attempt)
          .slice(0, MAX_COMPARED)
          .map((task) => task.id)
          .join(),
      })}>Compare the top rows</a><code class="mono">stoker tasks ${metadata.id}</code></header>
      <div class="body flush">${listing(this.tasks, columns, nothing)}</div>
      ${all.length > MAX_METRICS ? html`<p class="pager muted">The first ${MAX_METRICS} of ${count(all.length)} metrics</p>` : nothing}
      ${mayReadLog(spec) ? nothing : html`<p class="pager muted">Values and metrics are shown only to ${spec.user} and operators.</p>`}</section>`;
  }

  /** @param {Ranking} ranking */
  chart({ all, metric, highest, ranked, best }) {
    const value = metricOf(metric);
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
    const { tasks = 0, notFinite = 0 } = all.find(({ name }) => name === metric) ?? {};
    /** @param {{target: HTMLSelectElement}} event */
    const pick = ({ target }) => this.choose({ metric: target.value, highest: undefined, sort: undefined });
    return html`<section class="panel"><header class="row"><h2>Best task</h2>
      <span data-best>${
        !best || value(best) === null
          ? 'none'
          : html`${taskLink(best)} with ${metric} <b>${metricMark(value(best))}</b>${best.state === 'COMPLETED' ? nothing : html` ${jobMark(best.state)}`}
        <span class="mono">${valuesText(best)}</span>`
      }</span>
      ${notFinite ? html`<span class="badge nan">${count(notFinite)} with NaN</span>` : nothing}<span class="grow"></span>
      <button class="small" title="Reverse the ranking" @click=${() => this.choose({ highest: !highest })}>${highest ? 'Highest' : 'Lowest'}</button>
      <select aria-label="Metric" @change=${pick}>${all.map(({ name }) => html`<option .selected=${name === metric} value=${name}>${name}</option>`)}</select>
      <button class="small" aria-pressed=${log} ?disabled=${!isPositive(points)} @click=${() => this.choose({ linear: log })}>Log scale</button></header>
      <div class="body"><line-chart whole ?log=${log} axis=${axis} .series=${series} .stamp=${this.curves}
        .source=${(/** @type {string} */ id) => curve(pointsOf(id), axis === 'step')}
        label=${`${metric} by ${axis} of ${drawn.map((task) => task.name).join(', ')}`}></line-chart>
      ${tasks > MAX_CURVES ? html`<p class="faint">Curves of the best ${MAX_CURVES} of ${count(tasks)} tasks</p>` : nothing}</div></section>`;
  }
}
customElements.define('job-tasks', JobTasks);

/** @param {Task} task */
function taskLink(task) {
  return html`<a class="quiet-link mono" href=${link('job', String(task.id))}>${task.name}</a>`;
}
