import { html, nothing } from 'lit';
import { live as bound } from 'lit/directives/live.js';
import { call, get, query } from '../core/api.js';
import { dollars, duration, plural } from '../core/format.js';
import { live } from '../core/live.js';
import { Fresh, Part, Watch } from '../core/part.js';
import { anonymous, chooseName, maySubmit, mayUse, myName } from '../core/roles.js';
import { go, router } from '../core/router.js';
import { tell } from '../core/says.js';
import { advice } from '../parts/advice.js';
import { empty, problemMark } from '../parts/marks.js';
import { segments } from '../parts/segments.js';

const PAUSE_MILLIS = 500;
const MAX_CHARACTERS = 65_536;
const PRIORITIES = ['low', 'normal', 'high'];

/**
 * Returns the form as a job file. Values are quoted as JSON, which is YAML too.
 * @param {Record<string, string>} values
 */
function jobFile({ name, run, gpus, workers, queue, priority, limit, realm }) {
  const texts = { name, run, queue, priority, realm };
  return [
    ...Object.entries(texts).filter(([, value]) => value).map(([key, value]) => `${key}: ${JSON.stringify(value)}`),
    `gpus: ${Number(gpus)}`,
    `workers: ${Number(workers)}`,
    ...(limit ? ['time:', `  limit: ${JSON.stringify(limit)}`] : []),
    '',
  ].join('\n');
}

/** @param {{dollars: number | null, dollarsPerHour: number | null, seconds: number | null} | null} cost */
const costs = (cost) => html`<div><dt>Cost per hour</dt><dd>${dollars(cost?.dollarsPerHour)}</dd></div>
  <div><dt>${cost?.seconds ? `Cost for ${duration(cost.seconds)}` : 'Total cost'}</dt><dd data-cost>${dollars(cost?.dollars)}</dd></div>`;

/** Submits a job from a form or a job file, and shows beforehand when it would start and what it would cost. */
class SubmitScreen extends Part {
  constructor() {
    super();
    new Watch(this, live, 'cluster');
    new Watch(this, router, 'route');
    /** @type {Record<string, string>} */
    this.values = { name: 'my-job', run: 'nvidia-smi', gpus: '1', workers: '1', queue: '', priority: 'normal', limit: '1h', realm: '' };
    /** @type {string | undefined} the file, once it was edited by hand */
    this.edited = undefined;
    /** @type {unknown} */
    this.refusal = undefined;
    this.sending = false;
    this.timer = 0;
    this.queues = new Fresh(this, (/** @type {AbortSignal} */ signal) => get('/api/v1/queues?limit=500', signal));
    this.estimate = new Fresh(this, (/** @type {AbortSignal} */ signal) => this.send('/api/v1/estimates', signal), 30_000);
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    clearTimeout(this.timer);
  }

  willUpdate() {
    const nodes = /** @type {{cluster?: {nodes: {real: number, simulated: number}}}} */ (live).cluster?.nodes;
    if (nodes && !this.values.realm) {
      this.values.realm = nodes.simulated > nodes.real ? 'simulated' : 'real';
      this.estimate.refresh();
    }
  }

  asYaml() {
    return /** @type {{route: {filters: Record<string, string>}}} */ (/** @type {unknown} */ (router)).route.filters.as === 'yaml';
  }

  file() {
    return (this.asYaml() ? this.edited : undefined) ?? jobFile({ ...this.values, queue: this.queue() });
  }

  /** @returns {string[]} */
  queueNames() {
    const names = (this.queues.value?.items ?? []).map((/** @type {{metadata: {name: string}}} */ one) => one.metadata.name);
    return [...new Set(['default', ...names])].filter(mayUse);
  }

  queue() {
    return this.values.queue || (this.queueNames()[0] ?? '');
  }

  /**
   * @param {string} path
   * @param {AbortSignal} [signal]
   */
  async send(path, signal) {
    if (!this.values.realm) return undefined;
    return call('POST', `${path}${query({ user: anonymous() ? myName() : '' })}`, this.file(), signal);
  }

  /** @param {Event} event */
  typed(event) {
    const { name, value } = /** @type {HTMLInputElement} */ (event.target);
    if (name === 'user') chooseName(value);
    else if (name === 'file') this.edited = value;
    else {
      this.values[name] = value;
      this.edited = undefined;
    }
    this.refusal = undefined;
    clearTimeout(this.timer);
    this.timer = window.setTimeout(() => this.estimate.refresh(), PAUSE_MILLIS);
  }

  /** @param {SubmitEvent} event */
  async submit(event) {
    event.preventDefault();
    if (this.sending) return;
    this.sending = true;
    this.requestUpdate();
    try {
      const made = await this.send('/api/v1/jobs');
      tell(`${made.kind} submitted`);
      if (made.kind === 'Job') go('job', made.metadata.id);
      else go(made.kind.includes('Service') ? 'services' : 'jobs');
    } catch (problem) {
      this.refusal = problem;
    }
    this.sending = false;
    this.requestUpdate();
  }

  render() {
    if (!maySubmit()) return html`<h1>Submit a job</h1>${empty('Your role may not submit jobs', 'Ask an administrator for a token with the role submitter.')}`;
    return html`<div class="screen-head"><h1>Submit a job</h1><span @click=${() => this.estimate.refresh()}>
        ${segments('Input', 'as', [['', 'Form'], ['yaml', 'YAML']], this.asYaml() ? 'yaml' : '')}</span></div>
      <div class="job"><form class="panel" @input=${this.typed} @submit=${this.submit}><div class="body stack">
        ${this.asYaml() ? html`<textarea class="mono" name="file" rows="16" required maxlength=${MAX_CHARACTERS} spellcheck="false"
          aria-label="Job file" .value=${bound(this.file())}></textarea>` : this.form()}
        ${problemMark(this.refusal)}
        <div class="form">${anonymous() ? html`<label class="field"><span>User</span><input name="user" required pattern="[A-Za-z0-9._@\\-]{1,64}"
          title="1 to 64 letters, digits and . _ @ -" value=${myName()}></label>` : nothing}
          <span class="grow"></span><button class="primary" ?disabled=${this.sending || !this.values.realm}>Submit</button></div></div></form>
      <section class="panel why-panel" aria-live="polite"><header><h2>Estimate</h2></header><div class="body">${this.outlook()}</div></section></div>`;
  }

  form() {
    /** @type {(name: string, label: string) => unknown} */
    const text = (name, label) => html`<label class="field"><span>${label}</span><input name=${name} maxlength="4096" value=${this.values[name]}></label>`;
    /** @type {(name: string, label: string, min: number, max: number, step: string) => unknown} */
    const number = (name, label, min, max, step) => html`<label class="field"><span>${label}</span>
      <input name=${name} type="number" required min=${min} max=${max} step=${step} value=${this.values[name]}></label>`;
    /** @type {(name: string, label: string, choices: string[]) => unknown} */
    const choice = (name, label, choices) => html`<label class="field"><span>${label}</span><select name=${name}>${choices.map((one) => html`
      <option ?selected=${one === this.values[name]}>${one}</option>`)}</select></label>`;
    return html`${text('name', 'Name')}${text('run', 'Command')}<div class="fields">
      ${number('gpus', 'GPUs per worker', 0, 64, 'any')}${number('workers', 'Workers', 1, 100_000, '1')}${text('limit', 'Time limit')}
      ${choice('queue', 'Queue', this.queueNames())}${choice('priority', 'Priority', PRIORITIES)}${choice('realm', 'Nodes', ['real', 'simulated'])}</div>`;
  }

  outlook() {
    if (this.estimate.problem) return problemMark(this.estimate.problem);
    const estimate = this.estimate.value;
    if (!estimate) return html`<p class="faint">Estimating…</p>`;
    const nodes = [...new Set(estimate.place.map((/** @type {{node: string}} */ worker) => worker.node))];
    return html`<dl class="brief"><div><dt>Start</dt><dd data-start>${estimate.startsNow ? 'now' : 'waits'}</dd></div>
        ${costs(estimate.cost)}</dl>
      <p class="note">${estimate.startsNow ? `On ${nodes.length > 6 ? plural(nodes.length, 'node') : nodes.join(', ')}.` : estimate.primary?.message}</p>
      ${advice(estimate)}`;
  }
}
customElements.define('submit-screen', SubmitScreen);
