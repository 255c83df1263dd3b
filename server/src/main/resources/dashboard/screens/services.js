// Services: how many replicas each has, why, and what keeps it from being ready.
import { Part, Watch, html, nothing, polled } from '../core/part.js';
import { call, post } from '../core/api.js';
import { link, router, filters } from '../core/router.js';
import { attempt, confirm, tell } from '../core/says.js';
import { count, duration, trim } from '../core/format.js';
import { agoMark, bar, clockMark, empty, problemMark, realmMark, stateMark } from '../parts/marks.js';
import { mayChange } from '../core/roles.js';
import { keyed } from 'lit/directives/keyed.js';
import { send } from '../parts/fields.js';
import { table } from '../parts/table.js';
import '../parts/token-usage.js';

/** @import { Scaling, Replica, Decision, Service } from 'types/services.js' */
/** @import { Column } from '../parts/table.js' */

/** @type {Record<string, [string, string]>} tone and shape of each state and phase */
const LOOKS = {
  READY: ['good', 'dot'],
  IDLE: ['idle', 'ring'],
  PENDING: ['idle', 'ring'],
  STARTING: ['changing', 'half'],
  UPDATING: ['changing', 'half'],
  DRAINING: ['idle', 'half'],
  DEGRADED: ['warn', 'square'],
  UNREADY: ['warn', 'square'],
  FAILING: ['danger', 'cross'],
  CANARY: ['good', 'half'],
};

/** @param {string} state */
const phaseMark = (state) => stateMark(state.toLowerCase(), ...(LOOKS[state] ?? LOOKS.IDLE));

/** @type {Record<string, string>} */
const UNITS = { rate: 'requests/s', concurrency: 'open requests', queue: 'waiting requests' };

/** @param {string} metric @param {number} value */
function load(metric, value) {
  const amount = trim(value, 2);
  return `${amount} ${amount === '1' ? UNITS[metric].replace('requests', 'request') : UNITS[metric]}`;
}

/** @param {Scaling} rules */
const scaling = ({ min, max, metric, target }) =>
  min === max ? `fixed at ${min}` : `${min} to ${max}, one per ${load(metric, target)}`;

/** @param {Service} service */
const path = (service) => `/api/v1/services/${encodeURIComponent(service.metadata.name)}`;

/** @type {Column<Service>[]} */
const SERVICES = [
  [
    'Service',
    ({ metadata: { name }, spec }) =>
      html`<a class="name" href=${link('services', '', { open: name })}>${name}</a> ${realmMark(spec.job.realm)}`,
  ],
  ['State', ({ status }) => phaseMark(status.state)],
  [
    'Replicas',
    ({ spec, status }) =>
      bar(
        status.ready / Math.max(1, spec.replicas.max),
        undefined,
        `${status.ready} of at most ${spec.replicas.max} replicas`,
      ),
  ],
  ['Ready', ({ status }) => `${count(status.ready)} / ${count(status.desired)}`, 'num'],
  ['Scaling', ({ spec }) => scaling(spec.replicas)],
  ['Revision', ({ status }) => status.revision, 'num'],
  ['Queue', ({ spec }) => spec.job.queue],
  ['Message', ({ status }) => status.message, 'muted'],
];

/** @type {Column<Replica>[]} */
const REPLICAS = [
  ['Job', (one) => html`<a href=${link('job', String(one.job))}>${one.job}</a>`],
  ['Phase', (one) => phaseMark(one.phase)],
  ['Since', (one) => agoMark(Date.parse(one.since))],
  ['Revision', (one) => one.revision, 'num'],
  ['Node', (one) => one.node ?? '–', 'mono'],
  ['Address', (one) => one.address ?? '–', 'mono'],
  ['Message', (one) => one.message, 'muted'],
];

/** @type {Column<Decision>[]} */
const DECISIONS = [
  ['Time', (one) => clockMark(Date.parse(one.at)), 'mono'],
  ['Replicas', (one) => `${one.from} → ${one.to}`, 'one-line'],
  ['Trigger', (one) => one.trigger],
  ['Reason', (one) => one.reason],
];

class ServicesScreen extends Part {
  constructor() {
    super();
    new Watch(this, router, 'route');
    this.services = polled(this, '/api/v1/services?limit=1000', 1_000);
    this.gateways = polled(this, '/api/v1/gateways', 10_000);
  }

  render() {
    /** @type {Service[] | undefined} */
    const services = this.services.value?.items;
    const wanted = filters().open;
    const open = services?.find((one) => !wanted || one.metadata.name === wanted);
    const none = services
      ? empty('No service yet', html`Submit a file with <code>kind: Service</code>.`)
      : html`<div class="empty">Reading services…</div>`;
    return html`<div class="screen-head"><h1>Services</h1></div>
      ${problemMark(this.services.problem)}
      <div class="stack">
        <section class="panel">${services?.length ? table(SERVICES, services) : none}</section>
        ${open ? keyed(open.metadata.name, this.details(open)) : nothing}</div>`;
  }

  /** @param {Service} service */
  details(service) {
    const { metadata, spec, status } = service;
    const gateway = this.gateways.value?.items[0]?.url ?? '';
    return html`<section class="panel"><header><h2>${metadata.name}</h2><span class="grow"></span>
          ${
            mayChange({ ...spec.job, user: status.owner })
              ? html`<button class="small" ?disabled=${status.revisions.length < 2} @click=${() => this.rollBack(service)}>Roll back</button>
          <button class="small" @click=${() => this.removeService(service)}>Delete</button>`
              : nothing
          }</header>
        <div class="body"><dl class="facts">
          <div class="whole"><dt>${gateway ? 'URL' : 'Path'}</dt><dd class="mono">${gateway}/s/${metadata.name}/</dd></div>
          ${gateway ? html`<div class="whole"><dt>OpenAI base URL</dt><dd class="mono">${gateway}/v1</dd></div>` : nothing}
          ${this.gateways.value && !gateway ? html`<div class="whole"><dt>URL</dt><dd>none, because no gateway runs; set <code>gateway: on</code> on a controller</dd></div>` : nothing}
          <div><dt>Models</dt><dd>${status.models.join(', ')}</dd></div>
          <div><dt>Balance</dt><dd>${spec.route.balance}</dd></div><div><dt>User</dt><dd>${status.owner}</dd></div>
          <div><dt>Cold start</dt><dd>${duration(status.startSeconds)}</dd></div>
          ${
            status.autoscaling
              ? html`<div><dt>Load</dt><dd>${load(spec.replicas.metric, status.autoscaling.load)}${spec.job.realm === 'simulated' ? ' (simulated)' : ''}</dd></div>
            <div class="whole"><dt>Forecast</dt><dd>${status.autoscaling.forecast ? 'on' : 'off'}: ${status.autoscaling.forecastReason}</dd></div>`
              : nothing
          }
          ${
            status.canary
              ? html`<div class="whole"><dt>Canary</dt><dd>revision ${status.canary.revision} gets ${status.canary.percent}%: ${status.canary.errors} errors in
            ${status.canary.requests} requests; revision ${status.canary.stableRevision}: ${status.canary.stableErrors} in ${status.canary.stableRequests}</dd></div>`
              : nothing
          }
          ${status.message ? html`<div class="whole"><dt>Message</dt><dd>${status.message}</dd></div>` : nothing}</dl></div>
        ${
          mayChange({ ...spec.job, user: status.owner })
            ? html`<form class="pager" @submit=${(/** @type {SubmitEvent} */ event) => this.scale(event, service)}>
          <label>Minimum <input name="min" type="number" min="0" max="1000" required .value=${String(spec.replicas.min)}></label>
          <label>Maximum <input name="max" type="number" min="0" max="1000" required .value=${String(spec.replicas.max)}></label>
          <button class="small">Scale</button></form>`
            : nothing
        }</section>
      <section class="panel"><header><h2>Replicas</h2></header>${status.replicas.length ? table(REPLICAS, status.replicas) : empty('No replica', '')}</section>
      ${spec.job.realm === 'simulated' ? nothing : html`<token-usage .service=${metadata.name}></token-usage>`}
      <section class="panel"><header><h2>Scaling decisions</h2></header>
        ${status.decisions.length ? table(DECISIONS, status.decisions) : empty('The number of replicas has not changed', '')}</section>`;
  }

  /**
   * @param {SubmitEvent} event
   * @param {Service} service
   */
  async scale(event, service) {
    if (await send(event, ({ min, max }) => post(`${path(service)}/scale`, { min: Number(min), max: Number(max) })))
      tell(`Service ${service.metadata.name} scaled`);
  }

  /** @param {Service} service */
  async rollBack(service) {
    const { name } = service.metadata;
    if (
      await confirm({
        title: `Roll ${name} back?`,
        text: 'The previous revision replaces the replicas one after the other.',
        yes: 'Roll back',
      })
    ) {
      await attempt(`Service ${name} rolls back`, () => post(`${path(service)}/rollback`));
    }
  }

  /** @param {Service} service */
  async removeService(service) {
    const { name } = service.metadata;
    if (
      await confirm({
        title: `Delete ${name}?`,
        text: 'Its replicas finish their open requests and stop. New requests get 404.',
        yes: 'Delete the service',
      })
    ) {
      await attempt(`Service ${name} deleted`, () => call('DELETE', path(service)));
    }
  }
}
customElements.define('services-screen', ServicesScreen);
