import { html, nothing } from 'lit';
import { post } from '../core/api.js';
import { dollars, duration, percent, plural, trim } from '../core/format.js';
import { Part, polled } from '../core/part.js';
import { seesAll } from '../core/roles.js';
import { empty, problemMark, warningMark } from '../parts/marks.js';
import { choiceField, send } from '../parts/fields.js';

/** @import { Measure, Result } from 'types/whatif.js' */

const POLICIES = [
  ['order', 'Order'],
  ['place', 'Placement'],
  ['backfill', 'Backfill'],
  ['preemption', 'Preemption'],
];

/** @type {Record<string, (value: number) => string>} */
const UNITS = {
  seconds: duration,
  ratio: (value) => percent(value, 1),
  count: trim,
  gpu_hours: (value) => `${trim(value)} GPU-h`,
  dollars,
};

/** @type {(unit: string, value: number | null) => string} */
const shown = (unit, value) => (value === null ? '–' : UNITS[unit](value));

/** @param {Measure} measure */
function difference({ unit, asItIs, changed, mayBeChance }) {
  if (asItIs === null || changed === null) return '';
  const size = shown(unit, Math.abs(changed - asItIs));
  return size === shown(unit, 0)
    ? '='
    : `${mayBeChance ? '~' : ''}${changed > asItIs ? '+' : '−'}${size.replace('%', ' points')}`;
}

/** Simulates a copy of the cluster as it is and with changes. */
class WhatIfScreen extends Part {
  constructor() {
    super();
    this.policy = polled(this, '/api/v1/policies');
    this.queues = polled(this, '/api/v1/queues?limit=500');
    /** @type {{running?: boolean, result?: Result}} */
    this.run = {};
  }

  /** @param {SubmitEvent} event */
  async compare(event) {
    this.run = { running: true };
    this.requestUpdate();
    await send(event, async ({ addNodes, loseNode, queue, quotaGpus, forecast, ...policy }) => {
      this.run.result = await post('/api/v1/what-if', {
        policy,
        addNodes: addNodes && Number(addNodes),
        loseNode,
        queue,
        quotaGpus: quotaGpus && Number(quotaGpus),
        forecast: Boolean(forecast),
      });
    });
    this.run.running = false;
    this.requestUpdate();
  }

  render() {
    if (!seesAll())
      return html`<h1>What-if</h1>${empty('A what-if needs access to all queues', 'Your token is limited to some queues.')}`;
    const policy = this.policy.value;
    const queues = (this.queues.value?.items ?? []).map(
      (/** @type {{metadata: {name: string}}} */ one) => one.metadata.name,
    );
    return html`<div class="screen-head"><h1>What-if</h1><span class="badge simulated">forecast</span>
        <span class="muted">Runs a copy of the cluster until its work is done. Nothing is changed.</span></div>
      <div class="job"><form class="panel" @submit=${this.compare}><header><h2>Changes</h2></header><div class="body stack"><div class="fields">
          ${policy ? POLICIES.map(([key, label]) => choiceField(key, label, ['', ...policy.choices[key]], '', `as now (${policy.spec[key]})`)) : nothing}
          <label class="field"><span>Add nodes</span><input name="addNodes" type="number" min="1" max="10000"></label>
          <label class="field"><span>Lose a node or rack</span><input name="loseNode" maxlength="200" placeholder="NAME or rack:NAME"></label>
          ${choiceField('queue', 'Quota of queue', ['', ...queues], '', 'none')}
          <label class="field"><span>Quota in GPUs</span><input name="quotaGpus" type="number" min="0" max="1000000"></label></div>
        <div class="row"><label class="row"><input type="checkbox" name="forecast">Keep submitting jobs like the recent ones</label><span class="grow"></span>
          <button class="primary" ?disabled=${this.run.running}>${this.run.running ? 'Comparing…' : 'Compare'}</button></div>
        ${problemMark(this.policy.problem)}</div></form>
      <section class="panel" aria-live="polite">${this.run.result ? this.table(this.run.result) : empty('No comparison yet', 'Choose a change, then Compare.')}</section></div>`;
  }

  /** @param {Result} result */
  table({ change, runs, basis, cutShort, measures }) {
    const clear = measures.filter((one) => /^[+−]/.test(difference(one)));
    return html`<header><h2>${change}</h2></header>
      <p class="body" data-summary>${clear.map((one) => `${one.label}: ${difference(one)}`).join('; ') || 'Nothing changes by more than chance'}.</p><div class="table-wrap" tabindex="0"><table>
      <thead><tr><th>Measure</th><th class="num">As it is</th><th class="num">Changed</th><th class="num">Difference</th></tr></thead>
      <tbody>${measures.map(
        (
          one,
        ) => html`<tr data-measure=${one.key}><td>${one.label}</td><td class="num">${shown(one.unit, one.asItIs)}</td>
        <td class="num">${shown(one.unit, one.changed)}</td><td class="num name">${difference(one)}</td></tr>`,
      )}</tbody></table></div>
      <div class="body">${warningMark(cutShort && 'A run reached its step limit; what came later is missing.')}
        <p class="faint">Means of ${plural(runs, 'run')}; ${basis}. ~ marks a difference that may be chance, – a value that was never reached.</p></div>`;
  }
}
customElements.define('whatif-screen', WhatIfScreen);
