import { Part, Watch, html, polled } from '../core/part.js';
import { live } from '../core/live.js';
import { query } from '../core/api.js';
import { go, link, refine, router } from '../core/router.js';
import { keys } from '../core/keys.js';
import { onJobs } from '../core/actions.js';
import { count } from '../core/format.js';
import { isLive } from '../core/states.js';
import { empty, problemMark, warningMark } from '../parts/marks.js';
import { COLUMNS, jobRow } from '../parts/job-row.js';
import { anonymous, mayChange, mayRelease, maySubmit, myName } from '../core/roles.js';
import { dropdown, realmFilter, segments } from '../parts/segments.js';

const PAGE = 50;
const EVERYBODY = { user: '', all: 'users' };
const REFRESH_MILLIS = 1_000;
const SELDOM_MILLIS = 3_000; // when nothing changes, waiting times still grow
const RANGES = [['', 'Any time'], ['1h', 'Last hour'], ['1d', 'Last day'], ['7d', 'Last 7 days'], ['30d', 'Last 30 days']];
const VIEWS = [
  ['', 'All'], ['active', 'Active'], ['PENDING', 'Pending'], ['RUNNING', 'Running'],
  ['COMPLETED', 'Completed'], ['FAILED,TIMED_OUT,DEADLINE_MISSED,REJECTED', 'Failed'], ['CANCELLED', 'Cancelled'],
];

// All jobs: filtered, sorted and paged by the server, never more than one page in the document.
class JobsScreen extends Part {
  static properties = { picked: { state: true }, cursor: { state: true } };

  constructor() {
    super();
    this.picked = new Set();
    this.cursor = -1;
    this.page = polled(this, listPath, SELDOM_MILLIS);
    this.queues = polled(this, '/api/v1/queues?limit=500', 10_000);
    const strokes = {
      next: () => this.step(1), previous: () => this.step(-1), select: () => this.pick(this.rows()[this.cursor]),
      open: () => { if (this.rows()[this.cursor]) go('job', this.rows()[this.cursor].metadata.id); },
    };
    for (const name in strokes) this.listen(keys, name, strokes[name]);
    new Watch(this, live, 'cluster');
    this.listen(router, 'route', () => {
      if (router.route.screen !== 'jobs') return;
      openOnMine();
      this.cursor = -1;
      this.requestUpdate();
    });
    this.listen(live, 'jobs', () => this.soon());
    openOnMine();
  }

  // The stream says that something changed; the page is read again, at most once a second.
  soon() {
    this.timer ??= setTimeout(() => {
      this.timer = undefined;
      if (this.isConnected && !this.page.busy) this.page.refresh();
    }, REFRESH_MILLIS);
  }

  rows() {
    return this.page.value?.items ?? [];
  }

  step(by) {
    this.cursor = Math.max(0, Math.min(this.rows().length - 1, this.cursor + by));
    this.updateComplete.then(() => this.querySelector('tr.cursor')?.scrollIntoView({ block: 'nearest' }));
  }

  pick(job) {
    if (!job || !mayChange(job.spec)) return;
    const picked = new Set(this.picked);
    if (!picked.delete(job.metadata.id)) picked.add(job.metadata.id);
    this.picked = picked;
  }

  async act(verb, jobs) {
    if (await onJobs(verb, jobs)) {
      this.picked = new Set();
      this.page.refresh();
    }
  }

  render() {
    // A tick that cannot be seen is forgotten.
    for (const id of this.picked) if (!this.rows().some((job) => job.metadata.id === id)) this.picked.delete(id);
    const { filters } = router.route;
    return html`
      <div class="screen-head"><h1>Jobs</h1>
        ${segments('State', 'state', VIEWS, filters.state ?? '')}
        <button data-mine aria-pressed=${filters.user === myName() ? 'true' : 'false'} title=${`Jobs of ${myName()}`}
          @click=${() => refine(filters.user === myName() ? EVERYBODY : { user: myName(), all: '' })}>Mine</button>
        <span class="grow"></span>
        ${filters.q ? html`<button class="small" @click=${() => refine({ q: '' })} title="Remove this search">“${filters.q}” ✕</button>` : ''}
        ${filters.user && filters.user !== myName() ? html`<button class="small" @click=${() => refine(EVERYBODY)}>user ${filters.user} ✕</button>` : ''}
        ${filters.array ? html`<button class="small" @click=${() => refine({ array: '' })}>started tasks of array ${filters.array} ✕</button>` : ''}
        ${dropdown('Queue', 'queue', [['', 'All queues'], ...(this.queues.value?.items ?? []).map(({ metadata }) => [metadata.name, metadata.name])], filters.queue)}
        ${dropdown('Time range', 'since', RANGES, filters.since)}
        ${realmFilter(filters.realm)}
        ${maySubmit() ? html`<a class="button primary" href="#/submit">Submit a job</a>` : ''}
      </div>
      ${problemMark(this.page.problem)}
      ${warningMark(this.page.value?.metadata.warning)}
      <section class="panel"><div class="table-wrap" tabindex="0">${this.table(filters)}</div>${this.pager()}${this.bulk()}</section>`;
  }

  bulk() {
    const jobs = this.rows().filter((j) => this.picked.has(j.metadata.id));
    if (!jobs.length) return '';
    const active = jobs.filter((j) => isLive(j.status.state));
    const waiting = jobs.filter((j) => j.status.state === 'PENDING');
    const button = (verb, label, on, danger) => html`<button class=${danger ? 'small danger' : 'small'} ?disabled=${!on.length}
      @click=${() => this.act(verb, on)}>${label}</button>`;
    return html`<div class="bulk" role="toolbar" aria-label="Selected jobs"><b>${jobs.length} selected</b>
      ${button('hold', 'Hold', waiting.filter((j) => !j.status.heldBy))}${button('release', 'Release', waiting.filter((j) => j.status.heldBy && mayRelease(j)))}
      ${button('requeue', 'Requeue', active.filter((j) => j.status.state !== 'PENDING'))}${button('cancel', 'Cancel', active, true)}
      <a class="button small" href=${link('compare', '', { jobs: jobs.map((j) => j.metadata.id).join(',') })}>Compare</a>
      <button class="plain small" @click=${() => { this.picked = new Set(); }}>Clear</button></div>`;
  }

  table(filters) {
    const rows = this.rows();
    if (!this.page.value) return html`<div class="empty">${this.page.problem ? '' : 'Reading jobs…'}</div>`;
    if (!rows.length) return this.nothing(filters);
    const sort = filters.sort ?? '';
    return html`<table class="jobs"><colgroup>${Array.from({ length: COLUMNS.length + 1 }, () => html`<col>`)}</colgroup><thead><tr><th><span class="sr">Select</span></th>${COLUMNS.map((c) => {
      const sorted = sort.replace('-', '') === c.sort && c.sort;
      return html`<th class=${c.num ? 'num' : ''} aria-sort=${sorted ? (sort.startsWith('-') ? 'descending' : 'ascending') : 'none'}>
        ${c.sort ? html`<button @click=${() => refine({ sort: sort === `-${c.sort}` ? c.sort : `-${c.sort}` })}>${c.label}${sorted ? (sort.startsWith('-') ? ' ↓' : ' ↑') : ''}</button>` : c.label}</th>`;
    })}</tr></thead><tbody>${rows.map((job, i) => jobRow(job, {
      picked: this.picked.has(job.metadata.id), at: i === this.cursor, pick: () => this.pick(job), act: (verb) => this.act(verb, [job]),
    }))}</tbody></table>`;
  }

  nothing(filters) {
    if (Object.keys(filters).some((name) => name !== 'all')) {
      return empty('No job matches', html`<a class="quiet-link" href=${link('jobs', '', EVERYBODY)}>Show the jobs of all users</a>`);
    }
    return empty('No job yet', html`Submit one with <code>stoker submit job.yaml</code> or <code>stoker run -- nvidia-smi</code>.`);
  }

  pager() {
    const list = this.page.value;
    if (!list) return '';
    const { total } = list.metadata;
    const page = pageNumber();
    const first = (page - 1) * PAGE;
    return html`<div class="pager"><span class="muted">${this.rows().length ? `${count(first + 1)}–${count(first + this.rows().length)} of ${count(total)}` : 'none'}</span>
      <span class="grow"></span>
      <button class="small" ?disabled=${page < 2} @click=${() => refine({ page: page - 1 })}>Previous page</button>
      <button class="small" ?disabled=${!list.metadata.continue} @click=${() => refine({ page: page + 1 })}>Next page</button></div>`;
  }
}
customElements.define('jobs-screen', JobsScreen);

// An address without any filter means the user's own jobs.
function openOnMine() {
  if (!anonymous() && !Object.keys(router.route.filters).length) refine({ user: myName() });
}

const pageNumber = () => Math.max(1, Number.parseInt(router.route.filters.page, 10) || 1);

function listPath() {
  const { q, state, queue, realm, sort = 'activity', user, since, array } = router.route.filters;
  return `/api/v1/jobs${query({ q, state, queue, realm, sort, user, since, array, withoutTasks: array ? '' : true, limit: PAGE, offset: (pageNumber() - 1) * PAGE })}`;
}
