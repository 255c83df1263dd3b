import { html, nothing } from 'lit';
import { live as bound } from 'lit/directives/live.js';
import { call, query, Problem, post, submit } from '../core/api.js';
import { dollars, duration, mib, plural } from '../core/format.js';
import { live } from '../core/live.js';
import { Fresh, Part, Watch, polled } from '../core/part.js';
import { anonymous, chooseName, maySubmit, mayUse, myName, asUser } from '../core/roles.js';
import { go, router, filters } from '../core/router.js';
import { tell, confirm } from '../core/says.js';
import { advice } from '../parts/advice.js';
import { empty, problemMark } from '../parts/marks.js';
import { segments } from '../parts/segments.js';
import { priorities, queueChoices } from '../core/admission.js';
import { simulates } from '../core/fleet.js';
import { choiceField, textField, send } from '../parts/fields.js';

/** @import { Rules } from 'types/admission.js' */

const PAUSE_MILLIS = 500;
const MAX_CHARACTERS = 65_536;

/** Returns lines of NAME=VALUE as a map. @param {string} field */
function pairs(field, text = '') {
  const lines = text.split('\n').filter((line) => line.trim());
  const bare = lines.find((line) => !line.includes('='));
  if (bare)
    throw new Problem(400, {
      title: 'A field is wrong',
      errors: [{ pointer: `/${field}`, message: `expected NAME=value, found ${bare}` }],
    });
  return lines.length ? Object.fromEntries(lines.map((line) => line.trimStart().split(/\s*=(.*)/))) : '';
}

/** Returns the form as the keys of a job file. @param {Record<string, string>} values */
function jobKeys({ gpus, gpuType, workers, retries, limit, env, secrets, realm, ...texts }) {
  const keys = {
    ...texts,
    gpus: gpuType ? `${gpuType}:${gpus}` : Number(gpus),
    workers: Number(workers),
    retries: retries && Number(retries),
    time: limit && { limit },
    env: pairs('env', env),
    secrets: pairs('secrets', secrets),
    realm: realm === 'real' ? '' : realm,
  };
  return Object.fromEntries(Object.entries(keys).filter(([, value]) => value || value === 0));
}

/** Values are written as JSON, which is YAML too. @param {Record<string, string>} values */
function jobFile(values) {
  try {
    return Object.entries(jobKeys(values))
      .map(([key, value]) => `${key}: ${JSON.stringify(value)}\n`)
      .join('');
  } catch (problem) {
    return `# Correct the form first. ${/** @type {Error} */ (problem).message}`;
  }
}

const asYaml = () => filters().as === 'yaml';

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
    this.values = {
      name: 'my-job',
      run: 'nvidia-smi',
      gpus: '1',
      workers: '1',
      queue: '',
      priority: '',
      limit: '',
      realm: '',
    };
    /** @type {string | undefined} the file, once it was edited by hand */
    this.edited = undefined;
    /** @type {unknown} */
    this.refusal = undefined;
    /** The job that this one repeats, if any. */
    this.from = '';
    this.sending = false;
    this.timer = 0;
    this.queues = new Fresh(this, (/** @type {AbortSignal} */ signal) => queueChoices(myName(), signal));
    this.secrets = polled(this, `/api/v1/secrets${query(asUser())}`);
    this.estimate = new Fresh(
      this,
      async (/** @type {AbortSignal} */ signal) =>
        this.values.realm ? call('POST', `/api/v1/estimates${query(asUser())}`, this.body(), signal) : undefined,
      30_000,
    );
  }

  /** The tab keeps what was typed, for each user and each repeated job. */
  draftName() {
    return `stoker-draft ${anonymous() ? '' : myName()} ${this.from}`;
  }

  connectedCallback() {
    if (this.from) this.edited = `from: "${this.from}"\n# Add the keys that change, such as gpus: 2\n`;
    Object.assign(this, JSON.parse(sessionStorage[this.draftName()] ?? '{}'));
    super.connectedCallback();
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    clearTimeout(this.timer);
  }

  willUpdate() {
    const nodes = /** @type {{cluster?: {nodes: {real: number, simulated: number}}}} */ (live).cluster?.nodes;
    if (nodes && !this.queues.busy && !this.values.realm) {
      // This changes the job file's text, so its field is disabled until now.
      this.values.realm = nodes.simulated > nodes.real ? 'simulated' : 'real';
      // A token that is bound to queues may exclude its user's default.
      if (!this.queueNames().includes('')) this.values.queue = this.queueNames()[0] ?? '';
      this.estimate.refresh();
    }
  }

  file() {
    return this.edited ?? jobFile(this.values);
  }

  body() {
    return asYaml() ? this.file() : jobKeys(this.values);
  }

  /** @returns {string[]} */
  queueNames() {
    const { rules = new Map(), defaultQueue = '' } = this.queues.value ?? {};
    return [...(mayUse(defaultQueue) ? [''] : []), ...rules.keys()];
  }

  /** @returns {Rules | undefined} */
  rules() {
    return this.queues.value?.rules.get(this.values.queue || this.queues.value.defaultQueue);
  }

  /** @param {Event} event */
  typed(event) {
    const { name, value } = /** @type {HTMLInputElement} */ (event.target);
    if (name === 'user') chooseName(value);
    else if (name === 'file') this.edited = value;
    else {
      this.values[name] = value;
      if (!priorities(this.rules()).includes(this.values.priority)) this.values.priority = '';
    }
    this.changed();
  }

  changed() {
    sessionStorage[this.draftName()] = JSON.stringify({ values: this.values, edited: this.edited });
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
    if (asYaml())
      await this.create().catch((problem) => {
        this.refusal = problem;
      });
    else await send(event, () => this.create());
    this.sending = false;
    this.requestUpdate();
  }

  async create() {
    const body = this.body();
    const made = await submit(`/api/v1/jobs${query(asUser())}`, body, async () => {
      const { kind, metadata, replaced } = await post(`/api/v1/jobs${query({ ...asUser(), dryRun: true })}`, body);
      const text = `The ${kind === 'Schedule' ? 'schedule' : 'service'} ${metadata.name} exists. To keep it, choose another name.`;
      return !replaced || confirm({ title: `Replace ${metadata.name}?`, text, yes: 'Replace' });
    });
    if (!made) return;
    tell(`${made.kind} ${made.replaced ? 'replaced' : 'submitted'}`);
    if (made.warnings?.length) tell('Warning', made.warnings.join('\n'), 'warn');
    if (made.kind === 'Job') go('job', made.metadata.id);
    else if (made.kind === 'Schedule') go('schedules');
    else if (made.kind.includes('Service')) go('services', '', { open: made.metadata.name });
    else go('workflows', made.metadata.id);
  }

  useForm() {
    this.edited = undefined;
    this.changed();
    this.requestUpdate();
  }

  render() {
    if (!maySubmit())
      return html`<h1>Submit a job</h1>${empty('Your role may not submit jobs', 'Ask an administrator for a token with the role submitter.')}`;
    return html`<div class="screen-head"><h1>Submit a job</h1><span @click=${() => this.estimate.refresh()}>
        ${segments(
          'Input',
          'as',
          [
            ['', 'Form'],
            ['yaml', 'YAML'],
          ],
          asYaml() ? 'yaml' : '',
        )}</span></div>
      <form class="job" @input=${this.typed} @submit=${this.submit}><section class="panel"><div class="body stack">
        ${
          asYaml()
            ? html`<textarea class="mono" name="file" rows="16" required maxlength=${MAX_CHARACTERS} spellcheck="false"
          aria-label="Job file" ?disabled=${!this.values.realm} .value=${bound(this.file())}></textarea>
          ${this.edited === undefined || this.from ? nothing : html`<p><button type="button" class="small" @click=${this.useForm}>Replace with the form's values</button></p>`}`
            : this.form()
        }
        </div></section>
      <section class="panel why-panel"><header><h2>Estimate</h2></header><div class="body" aria-live="polite">${this.refusal ? problemMark(this.refusal, true) : this.outlook()}</div>
        <div class="body form">${
          anonymous()
            ? html`<label class="field"><span>User</span><input name="user" required pattern="[A-Za-z0-9._@\\-]{1,64}"
          title="1 to 64 letters, digits and . _ @ -" value=${myName()}></label>`
            : nothing
        }
          <span class="grow"></span><button class="primary" ?disabled=${this.sending || !this.values.realm}>Submit</button></div></section></form>`;
  }

  form() {
    const { values } = this;
    const secrets = this.secrets.value?.items.map((/** @type {{name: string}} */ one) => one.name).join(', ');
    const { defaultTimeSeconds = 0, maxTimeSeconds = 0, cpuMilliPerGpu = 0, memoryMibPerGpu = 0 } = this.rules() ?? {};
    const seconds = defaultTimeSeconds || maxTimeSeconds;
    /** @type {(name: string, label: string, hint?: string) => unknown} */
    const text = (name, label, hint) => textField(name, label, values[name], hint);
    /** @type {(name: string, label: string, hint: string) => unknown} */
    const lines = (name, label, hint) => html`<label class="field"><span>${label}</span>
      <textarea class="mono" name=${name} rows="3" maxlength="16384" spellcheck="false" placeholder=${hint} .value=${bound(values[name] ?? '')}></textarea></label>`;
    /** @type {(name: string, label: string, min: number, max: number, step: string, hint?: string) => unknown} */
    const number = (name, label, min, max, step, hint = '') => html`<label class="field"><span>${label}</span>
      <input name=${name} type="number" ?required=${!hint} min=${min} max=${max} step=${step} placeholder=${hint} value=${values[name] ?? ''}></label>`;
    return html`${text('name', 'Name')}${lines('run', 'Command', 'python train.py')}
      <div class="curves">${text('workdir', 'Directory on the node', 'a new, empty one')}${text('image', 'Container image', 'none')}</div>
      <div class="fields">
        ${number('workers', 'Workers', 1, 100_000, '1')}${number('gpus', 'GPUs per worker', 0, 64, 'any')}${text('gpuType', 'GPU type', 'any')}
        ${text('cpus', 'CPUs per worker', cpuMilliPerGpu ? `${cpuMilliPerGpu / 1000} per GPU` : 'such as 4')}
        ${text('memory', 'Memory per worker', memoryMibPerGpu ? `${mib(memoryMibPerGpu)} per GPU` : 'such as 16GiB')}
        ${text('limit', `Time limit${maxTimeSeconds ? `, up to ${duration(maxTimeSeconds)}` : ''}`, seconds ? duration(seconds) : 'such as 2h')}
        ${choiceField('queue', 'Queue', this.queueNames(), values.queue, `mine (${this.queues.value?.defaultQueue ?? '…'})`)}
        ${choiceField('priority', 'Priority', ['', ...priorities(this.rules())], values.priority, 'default')}${number('retries', 'Retries', 0, 1000, '1', 'default')}
        ${text('array', 'Array', 'such as 0-9')}${text('reservation', 'Reservation', 'none')}${text('schedule', 'Schedule', 'such as 0 6 * * *')}
        ${simulates() ? choiceField('realm', 'Nodes', ['real', 'simulated'], values.realm) : nothing}</div>
      <div class="curves">${lines('env', 'Environment', 'NAME=value')}${lines('secrets', 'Secrets', 'VARIABLE=name of the secret')}</div>
      <p class="hint muted" data-secrets>${secrets ? `Your secrets: ${secrets}.` : nothing} <code>stoker secret set NAME</code> adds a secret.</p>`;
  }

  outlook() {
    if (this.estimate.problem) return problemMark(this.estimate.problem, asYaml());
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
