import { Part, html, polled } from '../core/part.js';
import { live } from '../core/live.js';
import { query, submit } from '../core/api.js';
import { onJobs } from '../core/actions.js';
import { link, go } from '../core/router.js';
import { isLive } from '../core/states.js';
import { bytes, dollars, duration, gpusOfMilli, mib, plural, trim, localTimes, quoted } from '../core/format.js';
import { clockMark, dateMark, fact, jobMark, problemMark, realmMark, stateMark, warningMark, whyMark } from '../parts/marks.js';
import { attemptsTable, presentWorkers, replacementsPanel, workersTable, timeline } from '../parts/job-parts.js';
import { fold } from '../parts/job-panel.js';
import { lossMark, requestText, timeLeftMark, valuesText } from '../parts/job-words.js';
import { hasFailed, lastError } from '../parts/last-error.js';
import { filledColumns, table } from '../parts/table.js';
import { advice } from '../parts/advice.js';
import { shareLine } from '../parts/user-shares.js';
import { taskCounts } from '../parts/job-row.js';
import { mayChange, mayReadFiles, mayReadLog, mayRelease, asUser, myName } from '../core/roles.js';
import { lossName } from '../core/curves.js';
import { priorityName } from '../core/admission.js';
import { amount, measured } from '../core/usage.js';
import { attempt } from '../core/says.js';
import '../parts/job-console.js';
import '../parts/job-outputs.js';
import '../parts/job-tasks.js';
import '../parts/job-update.js';
import '../parts/job-use.js';
import '../parts/log-view.js';
import '../parts/job-curves.js';
import '../parts/event-list.js';

const LOCAL_PORT = 8888;
const LEAD_NODES = 4;

/** @param {{state: string, files: number, bytes: number, places: string[], missing: string[]}} result */
const resultFacts = (result) => html`${fact('Result', `${result.state}${result.files ? `, ${plural(result.files, 'file')}, ${bytes(result.bytes)}` : ''}`)}
  ${result.places.length ? fact('Stored on', result.places.join(', ')) : ''}
  ${result.missing.length ? fact('Missing', result.missing.join('; ')) : ''}`;
const panel = (title, body) => html`<section class="panel"><header><h2>${title}</h2></header><div class="body">${body}</div></section>`;
const nodeLinks = (nodes, most) => html`<span class="mono">${nodes.slice(0, most).map((n) => html`<a href=${link('nodes', '', { q: n })}>${n}</a> `)}${
  nodes.length > most ? `and ${nodes.length - most} more` : ''}</span>`;

const perWorker = ({ gpus, cpuMilli, memoryMib }) => [gpus.count && `${gpusOfMilli(gpus.count * gpus.milliEach)} GPU`, cpuMilli && `${trim(cpuMilli / 1000, 3)} CPU`,
  memoryMib && mib(memoryMib)].filter(Boolean).join(', ');

const rolesPanel = ({ spec, status }) => html`<section class="panel" data-roles>${table(filledColumns([
  ['Role', ({ name, program }) => html`${name} ${program?.primary ? html`<span class="badge">primary</span>` : ''}`, 'name'],
  ['Running', ({ name, workers }) => `${presentWorkers(status.workers).filter((w) => w.role === name && w.state === 'RUNNING').length} of ${workers}`],
  ['Per worker', perWorker], ['Ports', ({ program }) => program?.ports.join(', ') ?? ''], ['Image', ({ program }) => program?.image ?? ''],
  ['Runs', ({ program }) => (mayReadLog(spec) ? workloadText(program?.workload ?? spec.workload) : ''), 'mono command'],
], spec.roles), spec.roles)}</section>`;

function gpuFacts({ spec, status }) {
  if (!status.gpuUse && !(spec.gpus.count && status.attempts?.length)) return [];
  const { idleGpuHours, measuredGpuHours, measuredEnergyKwh } = status.gpuUse ?? {};
  return [['Idle GPU-hours', measured(idleGpuHours, measuredGpuHours ? `of ${amount(measuredGpuHours)} measured` : '')], ['GPU energy', measured(measuredEnergyKwh, 'kWh')]];
}

// One job, whole: where it stands and why, its attempts and workers, what it says, what happened.
class JobScreen extends Part {
  static properties = { jobId: {} };

  constructor() {
    super();
    // The stream only says when to read again, so every number of the job comes from one reply.
    this.once = polled(this, () => `/api/v1/jobs/${this.jobId}`, 2_000);
    this.listen(live, 'job', () => { if (!this.once.busy) this.once.refresh(); });
    this.why = polled(this, () => this.once.value && !this.once.value.status.finishedAt && `/api/v1/jobs/${this.jobId}/why`, 2_000);
    this.past = polled(this, () => `/api/v1/jobs/${this.jobId}/events?limit=200`, 2_000);
  }

  // A requeue would overwrite what a completed job has made.
  repeat({ metadata }) {
    attempt('Submitted as a new job', async () => go('job', (await submit(`/api/v1/jobs${query(asUser())}`, { from: metadata.id })).metadata.id));
  }

  async act(verb, job) {
    if (await onJobs(verb, [job])) this.once.refresh();
  }

  render() {
    const job = this.once.value;
    if (!job) {
      return this.once.problem
        ? html`${problemMark(this.once.problem)}<p class="empty"><a class="quiet-link" href="#/jobs">Back to all jobs</a></p>`
        : html`<div class="empty">Reading job ${this.jobId}…</div>`;
    }
    const { status } = job;
    const { progress } = status;
    const protection = isLive(status.state) && status.protection;
    const ran = job.spec.realm === 'real' && status.attempts?.length > 0;
    const waits = status.state === 'PENDING';
    const change = isLive(status.state) && mayChange(job.spec) ? html`<job-update .job=${job}></job-update>` : '';
    return html`${this.head(job)}${warningMark(status.gpuUse?.idleWarning && `Idle job: ${status.gpuUse.idleWarning}.`)}
      <div class="stack">${this.lead(job, progress)}
        ${status.tasks ? html`<job-tasks .job=${job}></job-tasks>` : ''}
        ${job.spec.roles.length ? rolesPanel(job) : ''}
        ${waits ? html`<div class="job first">${this.whyPanel(job)}${change}</div>` : ''}
        ${status.attempts?.length ? html`<div class="job first">
          ${progress ? panel('Progress', html`<job-curves .jobId=${job.metadata.id} .progress=${progress}></job-curves>`) : ''}
          ${panel('Log', this.log(job))}</div>` : ''}
        <div class="job">
          <div class="stack">
            ${fold('Details', this.summary(job))}
            ${ran ? fold('GPU, CPU and memory', html`<job-use .job=${job}></job-use>`) : ''}
            ${status.attempts?.length ? this.attempts(job) : ''}
            ${fold('Events', html`<div class="body capped" tabindex="0"><event-list .events=${this.past.value?.items.toReversed()} most="200"></event-list></div>`)}
            ${replacementsPanel(status.attempts)}
          </div>
          <div class="stack">
            ${ran && mayReadFiles(job.spec) ? html`<job-outputs .job=${job}></job-outputs>` : ''}
            ${ran && status.state === 'RUNNING' && mayReadFiles(job.spec) ? html`<job-console .job=${job}></job-console>` : ''}
            ${protection ? panel(`Protection: ${protection.level}`, html`<p>${protection.reason}</p>
              <p class="muted">Unsaved: ${protection.unsavedSteps === null ? '' : `${plural(protection.unsavedSteps, 'step')}, `}${duration(protection.unsavedSeconds)}</p>`) : ''}
            ${waits || !isLive(status.state) ? '' : html`${change}${this.whyPanel(job)}`}
          </div>
        </div></div>`;
  }

  // What went wrong, then the few facts that apply in the job's state.
  lead(job, progress) {
    const { spec, status } = job;
    const waits = status.state === 'PENDING';
    const failed = hasFailed(job);
    const { message } = status;
    const { task, labels: { 'stoker.io/workflow-run': run } } = job.metadata;
    return html`${failed ? html`<section class="problem" data-failure><p>${waits && !status.tasks ? `${plural(status.retries, 'attempt')} failed. ` : ''}${
        message || (status.tasks ? `${plural(status.tasks.failed, 'task')} failed.` : '')}</p>${lastError(job)}</section>` : ''}
      <section class="panel"><div class="body"><dl class="brief" data-lead>
        ${status.state === 'RUNNING' && !status.tasks ? fact('Time left', timeLeftMark(job, progress)) : ''}
        ${progress?.scalars[lossName(Object.keys(progress.scalars))] === null ? fact('Loss', lossMark(progress)) : ''}
        ${waits || !status.firstStartedAt ? fact('Waited', duration(status.waitSeconds)) : fact('Running time', duration(status.runSeconds))}
        ${status.finishedAt ? fact('Ended', clockMark(Date.parse(status.finishedAt))) : ''}
        ${status.tasks ? fact('Array', taskCounts(job)) : ''}
        ${task ? fact('Task of', html`<a class="quiet-link" href=${link('job', task.arrayId)}>job ${task.arrayId}</a> ${valuesText(task)}`) : ''}
        ${run ? fact('Workflow', html`<a class="quiet-link" href=${link('workflows', run)}>${run}</a>`) : ''}
        ${spec.result && status.state === 'COMPLETED' && mayReadFiles(spec) ? fact('Named result', html`<a class="quiet-link" href=${link('results', spec.result, { owner: spec.user })}>${spec.result}</a>`) : ''}
        ${fact('Request', requestText(status.request))}${status.nodes.length && !waits ? fact('Nodes', nodeLinks(status.nodes, LEAD_NODES)) : ''}
        ${spec.time.limitSeconds ? fact('Time limit', duration(spec.time.limitSeconds)) : ''}
        ${spec.time.deadline ? fact('Deadline', clockMark(Date.parse(spec.time.deadline))) : ''}
        ${status.attempt > 1 ? fact('Attempt', status.attempt) : ''}${fact('User', spec.user)}${fact('Queue', spec.queue)}
      </dl>${message && !failed ? html`<p class="note">${message}</p>` : ''}</div></section>`;
  }

  attempts(job) {
    const workers = presentWorkers(job.status.workers);
    return fold('Attempts and workers', html`<div class="body">${timeline(job)}</div>${attemptsTable(job.status.attempts)}${workers.length ? workersTable(workers) : ''}`);
  }

  log({ metadata, spec, status }) {
    if (spec.realm === 'simulated') return html`<p class="muted">A simulated worker runs no program, so it writes nothing.</p>`;
    if (!mayReadLog(spec)) return html`<p class="muted">Only ${spec.user} and operators may read this log.</p>`;
    return html`<log-view .jobId=${metadata.id} .ranks=${spec.workers} .roles=${spec.roles} .attempts=${status.attempts} .attempt=${status.attempt} .live=${isLive(status.state)}></log-view>`;
  }

  head(job) {
    const { metadata, spec, status } = job;
    const repeatable = mayChange(spec) && spec.user === myName() && !isManaged(job);
    const button = (verb, label, danger) => ((verb === 'release' ? mayRelease(job) : mayChange(spec))
      ? html`<button class=${danger ? 'danger' : ''} @click=${() => this.act(verb, job)}>${label}</button>` : '');
    return html`<div class="screen-head">
      <a class="muted" href="#/jobs" aria-label="All jobs">Jobs</a><span class="faint">/</span>
      <h1><span class="mono muted">${metadata.task?.name ?? metadata.id}</span> ${metadata.name}</h1>${jobMark(status.state, status.display)}
      ${realmMark(spec.realm, status.virtual)}${status.flags.map((f) => html`<span class="badge why">${f.toLowerCase()}</span>`)}
      <span class="grow"></span>
      ${status.state === 'PENDING' ? (status.heldBy ? button('release', 'Release') : button('hold', 'Hold')) : ''}
      ${status.state === 'RUNNING' || status.state === 'SCHEDULED' ? button('requeue', 'Requeue') : ''}
      ${isLive(status.state) ? button('cancel', 'Cancel', true) : ''}
      ${canRunAgain(job) ? button('requeue', status.tasks ? 'Run failed tasks again' : 'Run again') : ''}
      ${repeatable && status.state === 'COMPLETED' && !status.tasks ? html`<button @click=${() => this.repeat(job)}>Run again</button>` : ''}
      ${repeatable ? html`<a class="button" href=${link('submit', metadata.id, { as: 'yaml' })}>Submit a changed copy</a>` : ''}</div>`;
  }

  summary(job) {
    const { metadata, spec, status } = job;
    const labels = Object.entries(metadata.labels).filter(([name]) => !/^stoker(\/|\.io\/(worker-retries|workflow-run)$)/.test(name));
    return html`<div class="body"><dl class="facts">
      ${fact('Kind', spec.kind)}${fact('Priority', priorityName(spec.priority))}
      ${spec.roles.length ? '' : fact('Per worker', perWorker(spec))}
      ${fact('Waited', duration(status.waitSeconds))}
      ${fact('Retries', `${status.retries} of ${spec.retries.max} used${status.requeues ? `, ${plural(status.requeues, 'requeue')}` : ''}`)}
      ${spec.retries.group ? fact('Retry scope', `worker, group ${spec.retries.group}`) : ''}
      ${fact('Submitted', dateMark(status.submittedAt))}
      ${status.exitCode === null ? '' : fact('Exit code', status.exitCode)}
      ${status.cost ? fact('Cost so far', `${dollars(status.cost.dollars)}${status.cost.dollarsPerHour ? `, ${dollars(status.cost.dollarsPerHour)}/h` : ''}`) : ''}
      ${gpuFacts(job).map(([name, value]) => fact(name, value))}
      ${status.result ? resultFacts(status.result) : ''}
      ${status.nodes.length > LEAD_NODES ? fact('Nodes', nodeLinks(status.nodes, 32)) : ''}
      ${labels.length ? fact('Labels', labels.map(([k, v]) => `${k}=${v}`).join(', ')) : ''}
      ${spec.env.STOKER_GIT_COMMIT && mayReadLog(spec) ? html`<div class="whole"><dt>Git commit</dt><dd><span class="mono">${spec.env.STOKER_GIT_COMMIT}</span>
        ${spec.env.STOKER_GIT_DIRTY === '1' ? html`<span class="badge why">with uncommitted changes</span>` : ''}</dd></div>` : ''}
      ${spec.image ? fact('Image', spec.image) : ''}
      ${mayReadLog(spec) && !spec.roles.length ? html`<div class="whole"><dt>Runs</dt><dd class="mono command">${workloadText(spec.workload)}</dd></div>` : ''}
      ${status.state === 'RUNNING' && spec.realm === 'real' && !status.tasks && mayReadFiles(spec) ? html`<div class="whole"><dt>Connect</dt>
        <dd class="mono">stoker exec ${metadata.id}</dd><dd class="mono">stoker ssh ${metadata.id}</dd>${spec.ports.map((port, i) => forward(metadata.id, port, LOCAL_PORT + i))}</div>` : ''}
    </dl>${this.gpuTime(status.gpuSeconds)}</div>`;
  }

  gpuTime(seconds) {
    const parts = [['useful', 'saving'], ['startup', 'changing'], ['lost', 'faulted'], ['draining', 'quarantined']];
    const all = parts.reduce((sum, [name]) => sum + seconds[name], 0);
    if (!all) return html`<p class="faint note">GPU time is counted when an attempt ends.</p>`;
    return html`<figure class="gpu-time"><div class="split" role="img" aria-label="GPU time by use">${parts.map(([name, tone]) => html`
      <i data-tone=${tone} .style=${`--w:${(seconds[name] * 100) / all}%`}></i>`)}</div>
      <figcaption>${parts.filter(([name]) => seconds[name] >= 0.05).map(([name, tone]) => stateMark(`${name} ${trim(seconds[name])} GPU-s`, tone, 'square'))}</figcaption></figure>`;
  }

  whyPanel(job) {
    const why = this.why.value;
    if (!why) return problemMark(this.why.problem);
    return html`<section class="panel why-panel"><header><h2>${job.status.state === 'PENDING' ? 'Why it waits' : 'Current status'}</h2><span class="grow"></span>
      ${why.primary ? whyMark({ code: why.primary.reason, message: why.primary.message }) : ''}</header><div class="body">
      <p>${localTimes(why.primary?.message ?? why.summary)}</p>
      ${why.position ? html`<p class="muted">Position ${why.position.queue} in ${job.spec.queue}, ${why.position.overall} of ${why.position.of} overall, under the order “${why.policy.order}”.</p>` : ''}
      ${shareLine(why.userShare)}
      ${advice(why, true)}
      ${why.history?.length ? html`<ul class="history">${why.history.map((h) => html`<li><span class="faint mono">${clockMark(Date.parse(h.time))}</span> ${localTimes(h.message)}</li>`)}</ul>` : ''}
      <p class="faint">In a terminal: <code class="mono">stoker why ${job.metadata.id}</code></p></div></section>`;
  }
}
customElements.define('job-screen', JobScreen);

const isManaged = ({ metadata, spec }) => 'stoker.io/service' in metadata.labels || spec.workload.executor === 'pods';

function canRunAgain(job) {
  const { state, tasks } = job.status;
  return !isLive(state) && state !== 'REJECTED' && !isManaged(job) && (tasks ? tasks.succeeded + tasks.stopped < tasks.count : state !== 'COMPLETED');
}

function forward(id, port, local) {
  const url = `http://localhost:${local}/`;
  return html`<dd><span class="mono">stoker port-forward ${id} ${local}:${port}</span>, then open <a class="quiet-link" href=${url} target="_blank" rel="noreferrer">${url}</a></dd>`;
}

const workloadText = (workload) => workload.text ?? (workload.argv?.map(quoted) ?? [workload.executor, ...Object.entries(workload.parameters).map(([k, v]) => `${k}=${v}`)]).join(' ');
