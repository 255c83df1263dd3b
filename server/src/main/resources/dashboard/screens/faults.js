import { Part, Watch, Fresh, html, polled } from '../core/part.js';
import { live, addEvents } from '../core/live.js';
import { get } from '../core/api.js';
import { router, link } from '../core/router.js';
import { clearFault } from '../core/actions.js';
import { count, duration, now } from '../core/format.js';
import { faultKind } from '../core/states.js';
import { clockMark, empty, problemMark, stateMark } from '../parts/marks.js';
import { mayOperate } from '../core/roles.js';
import { simulates } from '../core/fleet.js';
import { segments } from '../parts/segments.js';
import '../parts/fault-lanes.js';
import '../parts/fault-form.js';
import '../parts/event-list.js';

const WINDOWS = [[5, '5 min'], [15, '15 min'], [60, '1 h'], [1_440, '24 h'], [10_080, '7 d'], [43_200, '30 d']];
const MOST_ROWS = 100;
const MOST_READ = 500;
const minutes = () => Number(router.route.filters.minutes) || (simulates() ? 15 : 1_440);
const INFRASTRUCTURE = new Set(['NODE', 'GPU', 'NETWORK']);

// What the cluster did about faults: nodes that went and came, jobs that lost their place for it.
const followed = (event) => event.object.kind === 'Node' || INFRASTRUCTURE.has(event.fields.cause);

// What broke, when it recovered, and what it cost the jobs.
class FaultsScreen extends Part {
  constructor() {
    super();
    new Watch(this, live, 'faults', 'cluster', 'events');
    new Watch(this, router, 'route');
    this.past = new Fresh(this, async (signal) => {
      for (const fault of (await get(`/api/v1/faults?limit=${MOST_READ}&since=30d`, signal)).items) {
        if (!live.faults.get(fault.metadata.id)?.status.closedAt) live.faults.set(fault.metadata.id, fault);
      }
    }, 15_000);
    this.inside = polled(this, () => `/api/v1/fault-summary?since=${minutes()}m`, 2_000);
    this.month = polled(this, '/api/v1/fault-summary?since=30d', 2_000);
    this.before = new Fresh(this, async (signal) => addEvents((await get('/api/v1/events?limit=1000', signal)).items));
  }

  render() {
    const inside = this.inside.value ?? {};
    const total = this.month.value?.total;
    const faults = [...live.faults.values()].sort((a, b) => !b.status.closedAt - !a.status.closedAt || b.metadata.id - a.metadata.id);
    return html`<div class="screen-head"><h1>Faults</h1>
        ${segments('Window', 'minutes', WINDOWS, minutes())}
        <span class="grow"></span>${this.numbers(inside)}</div>
      ${problemMark(this.past.problem ?? this.inside.problem)}
      <div class="stack">
        <section class="panel"><header><h2>Timeline</h2><span class="grow"></span>
          <span class="lane-key"><i class="fault-bar open"></i>open <i class="fault-bar over"></i>closed ${simulates() ? html`<i class="fault-bar over injected"></i>injected` : ''}</span></header>
          <div class="body"><fault-lanes .faults=${faults} .minutes=${minutes()} .nodes=${inside.nodes}></fault-lanes>
            ${inside.total > MOST_READ ? html`<p class="muted">Of closed faults, only the newest are drawn</p>` : ''}</div></section>
        ${mayOperate() && simulates() ? html`<section class="panel"><header><h2>Inject a fault</h2><span class="badge simulated">simulated nodes only</span></header>
          <div class="body"><fault-form></fault-form></div></section>` : ''}
        <div class="halves">
          <section class="panel"><header><h2>Faults</h2><span class="grow"></span><span>${total > MOST_ROWS ? `The first ${MOST_ROWS} of ` : ''}${count(total)}</span></header>
            <div class="body flush">${faults.length ? html`<div class="table-wrap capped tall" tabindex="0">${this.table(faults.slice(0, MOST_ROWS))}</div>`
              : empty('No faults yet', 'Failures of nodes, GPUs and networks appear here.')}</div></section>
          <section class="panel"><header><h2>What followed</h2></header>
            <div class="body capped tall" tabindex="0"><event-list .events=${live.events.filter(followed)} most="100"></event-list></div></section>
        </div></div>`;
  }

  numbers({ total, open, medianOpenSeconds, p95OpenSeconds }) {
    return html`<dl class="brief"><div><dt>in window</dt><dd>${count(total)}</dd></div><div><dt>open</dt><dd data-stat="open-faults">${count(open)}</dd></div>
      <div><dt>median time open</dt><dd>${duration(medianOpenSeconds)}</dd></div><div><dt>p95</dt><dd>${duration(p95OpenSeconds)}</dd></div></dl>`;
  }

  table(faults) {
    return html`<table><thead><tr><th>Time</th><th>Node</th><th>What</th><th>Message</th><th class="num">Lasted</th><th></th></tr></thead>
      <tbody>${faults.map(({ metadata, spec, status }) => html`<tr data-fault=${metadata.id}>
        <td class="mono">${clockMark(Date.parse(status.openedAt))}</td>
        <td class="mono one-line"><a href=${link('nodes', '', { q: spec.node, open: spec.node })}>${spec.node}${spec.gpu === null ? '' : `/${spec.gpu}`}</a></td>
        <td class="one-line">${status.closedAt ? stateMark(faultKind(spec.kind), 'idle', 'ring') : stateMark(faultKind(spec.kind), 'danger', 'cross')}
          ${status.quarantined && !status.closedAt ? html`<span class="badge why" title="it takes no work">quarantined</span>` : ''}</td>
        <td class="clip muted" title=${spec.message}>${spec.injected ? html`<span class="badge">injected</span> ` : ''}${spec.message}</td>
        <td class="num">${status.closedAt ? duration(status.openSeconds) : html`<b>${duration((now() - Date.parse(status.openedAt)) / 1000)}</b>`}</td>
        <td class="row-actions">${status.closedAt || !mayOperate() ? '' : html`<button class="small" @click=${() => clearFault(metadata.id)}>Clear</button>`}</td></tr>`)}</tbody></table>`;
  }
}
customElements.define('faults-screen', FaultsScreen);
