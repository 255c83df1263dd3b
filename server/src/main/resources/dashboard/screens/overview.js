import { Part, Watch, Fresh, html, polled } from '../core/part.js';
import { live, addEvents } from '../core/live.js';
import { recent } from '../core/history.js';
import { cellRows, stateCounts, cellCount } from '../core/cells.js';
import { get } from '../core/api.js';
import { byName } from '../core/fleet.js';
import { count, plural, percent, duration, watts, gpusOfMilli, rate } from '../core/format.js';
import { link } from '../core/router.js';
import { GPU_STATES } from '../core/states.js';
import { amount, periodStart } from '../core/usage.js';
import { clockMark, empty, spark, warningMark } from '../parts/marks.js';
import { timeRange } from '../parts/segments.js';
import { lastError } from '../parts/last-error.js';
import '../parts/why-bars.js';
import '../parts/free-gpus.js';
import '../parts/line-chart.js';
import '../parts/node-card.js';
import '../parts/event-list.js';

const MOST_CARDS = 16;
const MAX_WARNINGS = 3;
const FAILED = 'FAILED,TIMED_OUT,DEADLINE_MISSED';
// Sign-ins are in the audit log, and single tasks on their array's page.
const isNews = (e) => !e.fields.task && !['TokenCreated', 'TokenRevoked', 'SigningKeySet', 'UsageChanged'].includes(e.type);
const USE = [
  { name: 'allocated', label: 'allocated', colour: 'curve-a', fill: true },
  { name: 'busy', label: 'busy', colour: 'curve-b' },
];
const QUEUE = [
  { name: 'running', label: 'running', colour: 'curve-a', stepped: true },
  { name: 'pending', label: 'pending', colour: 'curve-c', fill: true, stepped: true },
];

// Is the cluster healthy, is it busy, and what waits? Answered without scrolling.
class OverviewScreen extends Part {
  constructor() {
    super();
    new Watch(this, live, 'cluster', 'nodes', 'events', 'layout');
    this.waiting = polled(this, '/api/v1/wait-reasons', 2_000);
    this.active = polled(this, '/api/v1/jobs?state=RUNNING,SCHEDULED&limit=300&fields=metadata.id,metadata.name', 2_000);
    this.failed = polled(this, `/api/v1/jobs?state=${FAILED}&withoutTasks=true&since=1d&sort=-status.finishedAt&limit=4`, 10_000);
    this.usage = new Fresh(this, (signal) => get(`/api/v1/usage?by=queue&since=${periodStart('hour').toISOString()}`, signal), 60_000);
    this.budgets = polled(this, '/api/v1/power-budgets?limit=1000', 30_000);
    this.past = new Fresh(this, async (signal) => addEvents((await get('/api/v1/events?limit=400', signal)).items));
  }

  render() {
    const c = live.cluster;
    if (!c) return html`<div class="empty"><b>Reading the cluster…</b>Waiting for the first data.</div>`;
    return html`<div class="screen-head"><h1>Overview</h1><span class="grow"></span>${timeRange()}</div>
      ${this.powerWarnings()}<free-gpus></free-gpus>${this.headline(c)}
      <div class="overview">
        <div class="stack">
          <div class="curves">
            <section class="panel"><header><h2>GPU use</h2></header>
              <div class="body"><line-chart ratio .series=${USE} label="Share of GPUs allocated and busy"></line-chart></div></section>
            <section class="panel"><header><h2>Jobs</h2></header>
              <div class="body"><line-chart .series=${QUEUE} label="Running and pending jobs"></line-chart></div></section>
          </div>
          ${this.nodes()}
        </div>
        <div class="stack">
          <section class="panel"><header><h2>Why jobs wait</h2><span class="grow"></span><span>${count(c.jobs.pending)}</span></header>
            <div class="body"><why-bars .reasons=${this.waiting.value?.items}></why-bars></div></section>
          ${this.failures(c)}
          <section class="panel"><header><h2>Recent events</h2></header>
            <div class="body"><event-list .events=${live.events.filter(isNews)} most="16"></event-list></div></section>
        </div>
      </div>`;
  }

  failures(c) {
    const { items = [], metadata } = this.failed.value ?? {};
    if (!items.length && !c.openFaults) return '';
    return html`<section class="panel" data-failures><header><h2>Failures</h2><span class="grow"></span>
      ${c.openFaults ? html`<a class="quiet-link" href="#/faults">${plural(c.openFaults, 'open fault')}</a>` : ''}
      ${items.length ? html`<a class="quiet-link" href=${link('jobs', '', { state: FAILED, since: '1d' })}>${plural(metadata.total, 'job')} in 24 h</a>` : ''}</header>
      <div class="body"><ul class="failures">${items.map((job) => html`<li><a class="name" href=${link('job', job.metadata.id)}>${job.metadata.id} ${job.metadata.name}</a>
        <span class="muted">${job.spec.user}, ${clockMark(Date.parse(job.status.finishedAt))}: ${job.status.message}</span>${lastError(job)}</li>`)}</ul></div></section>`;
  }

  powerWarnings() {
    const warned = (this.budgets.value?.items ?? []).filter((one) => one.warning);
    return html`${warned.slice(0, MAX_WARNINGS).map((one) => warningMark(`Power budget of ${one.domain || 'the cluster'} ${one.warning}`))}
      ${warningMark(warned.length > MAX_WARNINGS && `${count(warned.length)} power budgets have a warning.`)}`;
  }

  headline(c) {
    const oldest = this.waiting.value && Math.max(0, ...this.waiting.value.items.map((one) => one.waitSeconds));
    const { wastedRatio, idleGpuHours } = this.usage.value?.total ?? {};
    const held = c.gpus.total ? c.gpus.heldMilli / (c.gpus.total * 1000) : 0;
    const madeUp = c.telemetry?.simulatedGpus ? 'simulated' : '';
    return html`<dl class="headline">
      ${tile('GPUs', count(c.gpus.total), kinds(c), 'available')}
      ${tile('Allocated', percent(held), `${gpusOfMilli(c.gpus.heldMilli)} of ${count(c.gpus.total)}`, 'allocated', 'a')}
      ${tile('Busy', percent(c.telemetry?.utilizationRatio), c.telemetry?.utilizationRatio == null ? 'no sensor' : madeUp || 'measured', 'busy', 'b')}
      ${tile('Running', count(c.jobs.running), `${rate(c.rates.startedPerMinute)} starts/min`, 'running', 'a', link('jobs', '', { state: 'RUNNING' }))}
      ${tile('Pending', count(c.jobs.pending), c.jobs.held ? `${c.jobs.held} held` : 'in all queues', 'pending', 'c', link('jobs', '', { state: 'PENDING' }))}
      ${tile('Oldest wait', c.jobs.pending ? duration(oldest) : 'none', `p90 start ${duration(c.waitSeconds.p90)}`)}
      ${tile('Wasted, 24 h', percent(wastedRatio, 1), idleGpuHours == null ? 'idle not measured' : `${amount(idleGpuHours)} GPU-h idle`, undefined, 'b', link('cost'))}
      ${tile('Power', watts(c.telemetry?.powerWatts), c.telemetry?.powerWatts == null ? 'no sensor' : madeUp || 'measured', 'power', 'd')}
    </dl>`;
  }

  nodes() {
    const number = live.cluster.nodes.total;
    if (!number) {
      return html`<section class="panel">${empty('No node has joined', html`Start one with <code>stoker agent</code>.`)}</section>`;
    }
    if (number > MOST_CARDS) return this.manyNodes(number);
    const rows = new Map(cellRows().map((r) => [r.id, r]));
    const names = new Map((this.active.value?.items ?? []).map((j) => [j.metadata.id, j.metadata.name]));
    return html`<section aria-label="Nodes" class="cards">${[...live.nodes.values()].sort(byName).map((n) => html`<node-card .node=${n} .row=${rows.get(n.metadata.id)} .jobs=${names}></node-card>`)}</section>`;
  }

  manyNodes(number) {
    const counts = stateCounts();
    return html`<section class="panel"><header><h2>${count(number)} nodes, ${count(cellCount())} GPUs</h2><span class="grow"></span>
      <a class="quiet-link" href="#/gpus">Open the heatmap</a></header>
      <div class="body"><dl class="facts">${GPU_STATES.map((s, i) => html`<div><dt>${s.glyph} ${s.word}</dt><dd>${count(counts[i])}</dd></div>`)}</dl></div></section>`;
  }
}

// What the GPUs are, so that nobody takes a simulated one for hardware.
function kinds(c) {
  const { real, simulated } = c.realms;
  const parts = [[(real?.gpus ?? 0) - (real?.virtual ?? 0), 'physical'], [simulated?.gpus ?? 0, 'simulated'], [real?.virtual ?? 0, 'virtual']];
  return parts.filter(([n]) => n > 0).map(([n, word]) => `${count(n)} ${word}`).join(' · ') || 'none yet';
}

function tile(label, value, note, series, tone, href) {
  return html`<div class="tile" data-tint=${tone ?? 'none'}><dt>${href ? html`<a href=${href}>${label}</a>` : label}</dt>
    <dd data-stat=${label.toLowerCase()}>${value}</dd>
    <dd><small title=${note}>${note}</small>${series ? spark(recent(series), `${label}, recent values`) : ''}</dd></div>`;
}
customElements.define('overview-screen', OverviewScreen);
