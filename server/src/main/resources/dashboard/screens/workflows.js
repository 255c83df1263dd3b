import { Part, html, nothing, polled } from '../core/part.js';
import { mayOperate, myName } from '../core/roles.js';
import { link } from '../core/router.js';
import { dateMark, empty, jobMark, problemMark, subHead } from '../parts/marks.js';
import { ResourceList } from '../parts/resource-list.js';
import { detail, listing, table } from '../parts/table.js';

/** @import { Run, Step } from 'types/workflows.js' */

/** @type {import('../parts/table.js').Column<Step>[]} */
const STEPS = [
  ['Step', ({ name, id }) => html`<a href=${link('job', String(id))}>${name}</a>${detail(`job ${id}`)}`, 'name'],
  ['State', ({ state }) => jobMark(state)],
  ['Needs', ({ needs }) => Object.entries(needs).map(([name, kind]) => html`<div>${name} (${kind})</div>`)],
  ['Details', ({ message }) => message, 'wide'],
  ['', ({ service }) => service && html`<a href=${`#/services?open=${service}`}>${service}</a>`],
];

class WorkflowsScreen extends Part {
  runId = '';
  runs = new ResourceList(this, 'workflows');
  opened = polled(this, () => this.runId && `/api/v1/workflows/${encodeURIComponent(this.runId)}`, 2_000);

  /** @param {Run} run */
  button({ metadata: { id, user }, status: { state, finishedAt } }) {
    if (state === 'COMPLETED' || !(user === myName() || mayOperate())) return nothing;
    return finishedAt ? this.runs.button('Requeue', id) : this.runs.button('Cancel', id, 'All its steps stop.');
  }

  render() {
    /** @type {import('../parts/table.js').Column<Run>[]} */
    const columns = [
      ['Run', ({ metadata: { id } }) => html`<a class="job-chip" href=${link('workflows', id)}>${id}</a>`],
      ['Workflow', ({ metadata }) => metadata.name, 'name'],
      ['User', ({ metadata }) => metadata.user],
      ['State', ({ status }) => jobMark(status.state)],
      ['Completed', ({ jobs }) => `${jobs.filter(({ state }) => state === 'COMPLETED').length} of ${jobs.length}`],
      ['Submitted', ({ status }) => dateMark(status.submittedAt)],
      ['', (run) => this.button(run), 'row-actions'],
    ];
    const { value: run, problem } = this.opened;
    return this.runId
      ? html`${subHead('workflows', 'Workflows', this.runId)}${problemMark(problem)}${
          run &&
          html`<div class="stack"><section class="panel">${table(columns, [run])}</section><section class="panel">${table(STEPS, run.jobs)}</section></div>`
        }`
      : html`<div class="screen-head"><h1>Workflows</h1><span class="grow"></span>${this.runs.searchField()}</div>
      <section class="panel">${listing(this.runs, columns, empty('No workflows', html`Submit a file with <code>jobs</code>.`))}</section>`;
  }
}
customElements.define('workflows-screen', WorkflowsScreen);
