import { Part, html, nothing } from '../core/part.js';
import { mayChange } from '../core/roles.js';
import { link } from '../core/router.js';
import { dateMark, empty, jobMark } from '../parts/marks.js';
import { ResourceList } from '../parts/resource-list.js';
import { detail, listing } from '../parts/table.js';

/** @import { Schedule } from 'types/schedules.js' */

/** @param {Schedule} schedule */
const lastRuns = ({ status }) =>
  status.runs.slice(0, 3).map(
    ({ dueAt, jobId, state, workflow }) => html`<div>${dateMark(dueAt)}
  ${jobId ? html`<a class="job-chip" href=${workflow ? link('workflows', workflow) : link('job', String(jobId))}>${workflow ?? jobId}</a>` : 'skipped'} ${state ? jobMark(state) : nothing}</div>`,
  );

class SchedulesScreen extends Part {
  schedules = new ResourceList(this, 'schedules');

  render() {
    /** @type {import('../parts/table.js').Column<Schedule>[]} */
    const columns = [
      ['Schedule', ({ metadata }) => metadata.name, 'name'],
      ['User', ({ spec }) => spec.job.user],
      ['Queue', ({ spec }) => spec.job.queue],
      ['Rule', ({ spec }) => html`<span class="mono">${spec.cron}</span>${detail(spec.zone)}`],
      ['On overlap', ({ spec }) => spec.overlap],
      [
        'Next run',
        ({ spec, status }) =>
          spec.paused ? html`<span class="badge why">paused</span>` : dateMark(status.nextTimes[0]),
      ],
      ['Last runs', (one) => (one.status.runs.length ? lastRuns(one) : '–')],
      [
        '',
        ({ metadata: { name }, spec }) =>
          mayChange(spec.job)
            ? [
                this.schedules.button(spec.paused ? 'Resume' : 'Pause', name),
                this.schedules.button('Delete', name, 'It submits no more jobs. Those that it has submitted continue.'),
              ]
            : nothing,
        'row-actions',
      ],
    ];
    return html`<div class="screen-head"><h1>Schedules</h1><span class="grow"></span>${this.schedules.searchField()}</div>
      <section class="panel">${listing(this.schedules, columns, empty('No schedules', html`Submit a job with <code>schedule: "0 6 * * *"</code>.`))}</section>`;
  }
}
customElements.define('schedules-screen', SchedulesScreen);
