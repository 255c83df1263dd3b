// Health from the cluster down to one GPU: which racks and nodes are at risk, and on what evidence.
import { Part, Watch, html, nothing, polled } from '../core/part.js';
import { link, router, filters } from '../core/router.js';
import { count, percent, trim } from '../core/format.js';
import { agoMark, empty, problemMark } from '../parts/marks.js';

const MAX_RACKS = 1000;

/** @import { Rack, Evidence, Node, Health } from 'types/health.js' */

/** @type {Record<string, [string, string]>} tone and shape of each state, worst first */
const LOOKS = {
  failed: ['danger', 'cross'],
  'at-risk': ['warn', 'square'],
  degraded: ['changing', 'half'],
  healthy: ['good', 'dot'],
};
const ORDER = Object.keys(LOOKS);

/**
 * @param {string} state
 * @param {string} label
 */
function stateMark(state, label = state) {
  const [tone, shape] = LOOKS[state] ?? LOOKS.degraded;
  return html`<span class="state" data-tone=${tone} data-shape=${shape} title=${state}><i></i>${label}</span>`;
}

/** @param {?number} ratio */
const chance = (ratio) => (ratio === null ? '–' : percent(ratio, 1));

/** @param {string} name */
const nodeLink = (name) => html`<a class="mono" href=${link('health', '', { open: name })}>${name}</a> `;

const opened = () => filters().open;

class HealthScreen extends Part {
  constructor() {
    super();
    new Watch(this, router, 'route');
    this.health = polled(this, '/api/v1/health', 2_000);
    this.racks = polled(this, `/api/v1/health/racks?limit=${MAX_RACKS}`, 5_000);
    this.node = polled(this, () => opened() && `/api/v1/health/nodes/${encodeURIComponent(opened())}`, 2_000);
  }

  render() {
    /** @type {Health | undefined} */
    const health = this.health.value;
    if (!health) return html`<div class="screen-head"><h1>Health</h1></div>${problemMark(this.health.problem)}`;
    const { summary, predictor } = health;
    const open = [this.node.value, ...health.nodes].find((node) => node?.name === opened()) ?? health.nodes[0];
    return html`<div class="screen-head"><h1>Health</h1>${stateMark(summary.state)}<span class="grow"></span>
        <dl class="brief"><div><dt>healthy</dt><dd>${count(summary.healthy)} of ${count(summary.nodes)}</dd></div>
          <div><dt>degraded</dt><dd>${count(summary.degraded)}</dd></div><div><dt>at risk</dt><dd>${count(summary.atRisk)}</dd></div>
          <div><dt>failed</dt><dd>${count(summary.failed)}</dd></div>
          <div><dt>failures expected in 48 h</dt><dd>${summary.expectedFailures === null ? '–' : trim(summary.expectedFailures)}</dd></div></dl></div>
      ${problemMark(this.health.problem ?? this.node.problem)}
      <div class="stack">
        <section class="panel"><header><h2>Racks</h2></header>${this.rackTable()}</section>
        <section class="panel"><header><h2>Nodes that need attention</h2></header>
          ${health.nodes.length ? this.nodeTable(health.nodes) : empty('Every node is healthy', '')}</section>
        ${open ? this.evidence(open) : nothing}
        <section class="panel"><header><h2>The forecast on this cluster</h2><span class="badge">health=${health.mode}</span></header>
          <div class="body"><dl class="facts"><div><dt>Warnings followed by a failure</dt><dd>${count(predictor.hits)}</dd></div>
            <div><dt>False alarms</dt><dd>${count(predictor.falseAlarms)}</dd></div><div><dt>Failures</dt><dd>${count(predictor.failures)}</dd></div>
            <div><dt>Precision</dt><dd>${chance(predictor.precision)}</dd></div><div><dt>Recall</dt><dd>${chance(predictor.recall)}</dd></div></dl></div></section></div>`;
  }

  rackTable() {
    /** @type {Rack[]} */
    const racks = [...(this.racks.value?.items ?? [])];
    racks.sort(
      (a, b) =>
        ORDER.indexOf(a.summary.state) - ORDER.indexOf(b.summary.state) || (b.maxNodeRisk ?? 0) - (a.maxNodeRisk ?? 0),
    );
    const more = this.racks.value?.metadata.remainingItemCount;
    return html`<div class="table-wrap capped" tabindex="0"><table><thead><tr><th>Rack</th><th>State</th><th class="num">Healthy nodes</th><th class="num">Highest risk</th><th>Not healthy</th></tr></thead>
      <tbody>${racks.map(
        (
          one,
        ) => html`<tr><td class="mono">${[one.block, one.rack].filter(Boolean).join('/') || 'no rack'}</td><td>${stateMark(one.summary.state)}</td>
        <td class="num">${one.summary.healthy} / ${one.summary.nodes}</td><td class="num">${chance(one.maxNodeRisk)}</td><td>${one.unhealthyNodes.map(nodeLink)}</td></tr>`,
      )}</tbody></table></div>
      ${more ? html`<div class="pager">${count(more)} more racks are not shown.</div>` : nothing}`;
  }

  /** @param {Node[]} nodes */
  nodeTable(nodes) {
    return html`<div class="table-wrap capped" tabindex="0"><table><thead><tr><th>Node</th><th>Rack</th><th>State</th><th class="num">Risk in 48 h</th><th>Based on</th><th class="num">Incidents</th></tr></thead>
      <tbody>${nodes.map(
        (
          node,
        ) => html`<tr data-node=${node.name}><td>${nodeLink(node.name)}${node.repeatOffender ? html`<span class="badge why">repeat offender</span>` : nothing}
        ${node.probationUntil ? html`<span class="badge why">on probation</span>` : nothing}</td>
        <td class="mono">${node.rack}</td><td>${stateMark(node.state)}</td><td class="num">${chance(node.risk)}</td><td>${node.basis}</td><td class="num">${count(node.incidents)}</td></tr>`,
      )}</tbody></table></div>`;
  }

  /** @param {Node} node */
  evidence(node) {
    /**
     * @param {string} what
     * @param {Evidence[]} all
     */
    const rows = (what, all) =>
      all.map(
        (one) => html`<tr><td>${what}</td><td>${one.kind}</td><td>${one.gpu === null ? 'node' : `GPU ${one.gpu}`}</td>
      <td>${one.openedAt ? agoMark(Date.parse(one.openedAt)) : 'now'}</td><td>${one.message ?? one.evidence ?? ''}</td></tr>`,
      );
    return html`<section class="panel"><header><h2>Evidence for ${node.name}</h2><span class="grow"></span>${node.gpus.map((gpu) => stateMark(gpu.state, `GPU ${gpu.index}`))}</header>
      <div class="table-wrap capped" tabindex="0"><table><thead><tr><th>What</th><th>Kind</th><th>Where</th><th>Since</th><th>Detail</th></tr></thead>
        <tbody>${rows('open fault', node.openFaults)}${rows('finding', node.findings)}${rows('incident', [...node.history].reverse())}</tbody></table></div></section>`;
  }
}
customElements.define('health-screen', HealthScreen);
