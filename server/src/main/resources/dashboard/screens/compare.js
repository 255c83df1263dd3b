import { get } from '../core/api.js';
import { curve, hasSteps } from '../core/curves.js';
import { Fresh, Part, Watch, html } from '../core/part.js';
import { link, router, filters } from '../core/router.js';
import { empty, jobMark, problemMark } from '../parts/marks.js';
import { table } from '../parts/table.js';
import { metricMark, valuesText } from '../parts/job-words.js';
import '../parts/line-chart.js';

/** @import { Point, Run } from 'types/compare.js' */

const COLOURS = ['curve-a', 'curve-b', 'curve-c', 'curve-d'];
const MAX_RUNS = 2 * COLOURS.length;

const chosenIds = () =>
  String(filters().jobs)
    .split(',')
    .filter((id) => /^\d+$/.test(id));

/** @param {string} id @param {AbortSignal} signal @returns {Promise<Run>} */
async function read(id, signal) {
  const [job, series] = await Promise.all([
    get(`/api/v1/jobs/${id}`, signal),
    get(`/api/v1/jobs/${id}/series`, signal),
  ]);
  const curves = new Map(
    series.items.map((/** @type {{name: string, points: Point[]}} */ one) => [one.name, one.points]),
  );
  const { task, name } = job.metadata;
  return { id, name: `${task?.name ?? id} ${valuesText(task) || name}`, state: job.status.state, curves };
}

/** The metrics of several jobs, in one chart for each metric. */
class CompareScreen extends Part {
  route = new Watch(this, router, 'route');
  runs = new Fresh(
    this,
    (/** @type {AbortSignal} */ signal) =>
      Promise.all(
        chosenIds()
          .slice(0, MAX_RUNS)
          .map((id) => read(id, signal)),
      ),
    3_000,
  );

  render() {
    /** @type {Run[]} */
    const runs = this.runs.value ?? [];
    const names = [...new Set(runs.flatMap((run) => [...run.curves.keys()]))].filter((name) => name !== 'step');
    /** @type {import('../parts/table.js').Column<Run>[]} */
    const columns = [
      ['Job', (run) => html`<a class="name" href=${link('job', run.id)}>${run.name}</a>`],
      ['State', (run) => jobMark(run.state)],
    ];
    for (const name of ['step', ...names])
      columns.push([name, (run) => metricMark(run.curves.get(name)?.at(-1)?.value), 'num']);
    return html`<div class="screen-head"><a class="muted" href="#/jobs">Jobs</a><span class="faint">/</span><h1>Compare</h1><span class="grow"></span>
        ${chosenIds().length > MAX_RUNS ? html`<span class="muted">The first ${MAX_RUNS} of ${chosenIds().length} jobs</span>` : ''}</div>
      ${problemMark(this.runs.problem)}
      <div class="stack"><section class="panel">${table(columns, runs)}</section>
        ${
          names.length
            ? html`<div class="curves">${names.map((name) => this.chart(name, runs))}</div>`
            : empty('No metrics', 'These jobs have reported none that you may read.')
        }</div>`;
  }

  /** @param {string} name @param {Run[]} runs */
  chart(name, runs) {
    const curves = new Map(runs.map((run) => [run.id, run.curves.get(name) ?? []]));
    const byStep = hasSteps([...curves.values()].flat());
    /** @param {string} id */
    const source = (id) => curve(curves.get(id) ?? [], byStep);
    const series = runs.map((run, i) => ({
      name: run.id,
      label: run.name,
      colour: COLOURS[i % COLOURS.length],
      dashed: i >= COLOURS.length,
    }));
    const axis = byStep ? 'step' : 'second';
    return html`<section class="panel"><header><h2>${name}</h2><span class="grow"></span><span>by ${axis}</span></header><div class="body">
      <line-chart whole axis=${axis} .series=${series} .source=${source} .stamp=${runs} label=${`${name} of ${[...curves.keys()].join(', ')} by ${axis}`}></line-chart></div></section>`;
  }
}
customElements.define('compare-screen', CompareScreen);
