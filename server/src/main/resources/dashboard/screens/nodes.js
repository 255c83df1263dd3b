import { Part, Watch, html, polled } from '../core/part.js';
import { live } from '../core/live.js';
import { query } from '../core/api.js';
import { link, refine, router } from '../core/router.js';
import { drain, undrain } from '../core/actions.js';
import { between, count, duration, mib, percent, trim, watts } from '../core/format.js';
import { empty, nodeMark, ownerMark, realmMark, bar, problemMark, silenceText } from '../parts/marks.js';
import { gpuTable } from '../parts/gpu-table.js';
import { mayOperate } from '../core/roles.js';
import { realmFilter, segments } from '../parts/segments.js';
import { detail, table } from '../parts/table.js';

const CONTROLLERS = [
  ['Name', ({ metadata }) => metadata.name, 'name'], ['Role', ({ status }) => status.role], ['Address', ({ spec }) => spec.http, 'mono'],
  ['Entries behind', ({ status }) => count(status.entriesBehind), 'num'], ['Silent for', ({ status }) => duration(status.silentSeconds), 'num'],
];
const VIEWS = [['', 'All'], ['up', 'Up'], ['suspect', 'Suspect'], ['lost', 'Lost'], ['drained,draining', 'Drained']];
const MOST_LISTED = 200;

// All nodes with what they hold; a row opens to its GPUs and jobs.
class NodesScreen extends Part {
  constructor() {
    super();
    new Watch(this, router, 'route');
    new Watch(this, live, 'cluster');
    this.nodes = polled(this, () => {
      const { q, state, realm } = router.route.filters;
      return `/api/v1/nodes${query({ q, state, realm, sort: 'name', limit: MOST_LISTED })}`;
    }, 1_500);
    this.gpus = polled(this, () => router.route.filters.open && `/api/v1/nodes/${encodeURIComponent(router.route.filters.open)}/gpus`, 1_000);
  }

  async act(verb, node) {
    if (await verb(node)) this.nodes.refresh();
  }

  render() {
    const { filters } = router.route;
    const { items: nodes, metadata } = this.nodes.value ?? {};
    return html`<div class="screen-head"><h1>Nodes</h1>
        ${segments('State', 'state', VIEWS, filters.state ?? '')}
        <span class="grow"></span>
        <input type="search" placeholder="Name or rack" aria-label="Filter nodes" .value=${filters.q ?? ''} @input=${(e) => refine({ q: e.target.value })}>
        ${realmFilter(filters.realm)}</div>
      ${problemMark(this.nodes.problem)}
      <section class="panel">${nodes?.length ? html`<div class="table-wrap" tabindex="0">${this.table(nodes, filters.open)}</div>
        <div class="pager muted">${count(nodes.length)} of ${count(metadata.total)}${metadata.continue ? ': narrow the filter to see others' : ''}</div>`
        : this.nothing(nodes)}</section>
      ${live.cluster?.controllers?.length ? html`<section class="panel note"><header><h2>Controllers</h2></header>${table(CONTROLLERS, live.cluster.controllers)}</section>` : ''}`;
  }

  nothing(known) {
    if (!known) return empty('Reading nodes…', '');
    if (live.cluster?.nodes.total) return empty('No node matches', html`<a class="quiet-link" href=${link('nodes')}>Show all nodes</a>`);
    return empty('No node has joined', html`Start one with <code>stoker agent</code>.`);
  }

  table(nodes, open) {
    return html`<table class="nodes"><thead><tr><th>Node</th><th>State</th><th>GPUs</th><th>Type</th><th>Rack</th>
      <th class="num">Load</th><th class="num">Temp</th><th class="num">Power</th><th class="num">CPU</th><th class="num">Memory</th><th class="num">Disk free</th><th>Jobs</th><th class="num">Since</th><th></th></tr></thead>
      <tbody>${nodes.map((n) => html`${this.row(n, open === n.metadata.name)}${open === n.metadata.name ? html`<tr class="detail"><td colspan="14">${this.detail(n)}</td></tr>` : ''}`)}</tbody></table>`;
  }

  row(node, open) {
    const { metadata, spec, status } = node;
    const { total, allocated, idle, faulted } = status.gpus;
    return html`<tr data-node=${metadata.name}>
      <td><button class="plain small name mono" aria-expanded=${open ? 'true' : 'false'} @click=${() => refine({ open: open ? '' : metadata.name })}>${open ? '▾' : '▸'} ${metadata.name}</button> ${ownerMark(spec.owner)}</td>
      <td>${nodeMark(node)}${detail(status.state === 'UP' ? status.drainReason || status.stateReason : silenceText(status))}</td>
      <td title=${`${allocated} allocated, ${idle} idle, ${faulted} faulted, ${total} in all`}><div class="gpu-use">
        ${bar(total ? status.gpus.heldMilli / (total * 1000) : 0, faulted ? 'warn' : undefined, `${allocated} of ${total} GPUs`)}<span>${allocated}/${total}${faulted ? ` ✖${faulted}` : ''}</span></div></td>
      <td class="muted">${types(spec)}${realmMark(spec.realm, status.gpus.virtual)}</td>
      <td class="muted mono one-line">${spec.rack || '–'}${detail(spec.block)}</td>
      <td class="num">${percent(status.utilizationRatio)}</td>
      <td class="num">${status.maxTemperatureCelsius === null ? '–' : `${trim(status.maxTemperatureCelsius, 0)} °C`}</td>
      <td class="num">${watts(status.powerWatts)}</td>
      <td class="num muted">${trim(status.cpu.heldMilli / 1000)}/${trim(status.cpu.totalMilli / 1000, 0)}</td>
      <td class="num muted" title="held by jobs, and in all">${trim(status.memory.heldMib / 1024)}/${trim(status.memory.totalMib / 1024, 0)} GiB${bar(status.memory.heldMib / status.memory.totalMib || 0)}</td>
      <td class="num muted">${status.disk ? diskFree(status.disk) : '–'}</td>
      <td>${status.jobs.slice(0, 3).map((id) => html`<a class="job-chip" href=${link('job', id)}>${status.tasks?.[id] ?? id}</a> `)}${status.jobs.length > 3 ? `+${status.jobs.length - 3}` : ''}</td>
      <td class="num muted" title=${status.stateSince}>${between(Date.parse(status.stateSince))}</td>
      <td class="row-actions">${!mayOperate() ? '' : status.drained
        ? html`<button class="small" @click=${() => this.act(undrain, node)}>Undrain</button>`
        : html`<button class="small" @click=${() => this.act(drain, node)}>Drain</button>`}</td></tr>`;
  }

  detail(node) {
    const gpus = this.gpus.value?.items;
    return html`<div class="node-detail"><p class="muted"><span class="mono">${node.spec.address}</span> · lease ${node.spec.leaseSeconds}s ·
      heard ${trim(node.status.lastHeardSeconds ?? 0)} s ago · <a class="quiet-link" href=${link('gpus')}>all GPUs</a> · <code class="mono">stoker gpus ${node.metadata.name}</code></p>
      ${gpus ? gpuTable(gpus) : html`<p class="faint">Reading GPUs…</p>`}</div>`;
  }
}
customElements.define('nodes-screen', NodesScreen);

// The mark says it already when the type is called virtual too.
function types(spec) {
  const names = [...new Set(spec.gpus.map((g) => g.type))].filter((name) => name.toLowerCase() !== 'virtual');
  return names.length ? `${names.join(', ')} ` : '';
}

/** @param {{freeMib: number, totalMib: number}} disk */
function diskFree({ freeMib, totalMib }) {
  const used = 1 - freeMib / totalMib;
  return html`<div title=${`${percent(used)} of ${mib(totalMib)} used`}>${mib(freeMib)}${bar(used, used > 0.9 ? 'danger' : undefined)}</div>`;
}
