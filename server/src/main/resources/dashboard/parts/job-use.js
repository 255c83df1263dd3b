import { get } from '../core/api.js';
import { Fresh, html } from '../core/part.js';
import { JobPanel } from './job-panel.js';
import { problemMark } from './marks.js';
import './line-chart.js';

/** The CPU and memory of all of a job's workers over time. */
class JobUse extends JobPanel {
  use = new Fresh(this, (/** @type {AbortSignal} */ signal) => get(this.url('resource-use'), signal), 2_000);

  render() {
    /** @type {{at: string, cores: number, memoryMib: number}[]} */
    const samples = this.use.value?.items ?? [];
    const [unit, mibEach] = samples.some((one) => one.memoryMib >= 1024) ? ['GiB', 1024] : ['MiB', 1];
    /** @type {(name: 'cores' | 'memoryMib', label: string, colour: string, divisor: number) => unknown} */
    const chart = (name, label, colour, divisor) => html`<line-chart whole label=${label} .stamp=${samples} .series=${[{ name, label, colour, fill: true }]}
      .source=${() => samples.map((one) => ({ x: Date.parse(one.at), y: one[name] / divisor }))}></line-chart>`;
    return html`<section class="panel"><header><h2>CPU and memory</h2><span class="grow"></span><span>sum of all workers</span></header>
      <div class="body">${problemMark(this.use.problem)}${samples.length > 1
        ? html`<div class="curves">${chart('cores', 'CPU cores', 'curve-a', 1)}${chart('memoryMib', `Memory in ${unit}`, 'curve-d', mibEach)}</div>`
        : html`<p class="muted">No samples. They begin after a few seconds of running.</p>`}</div></section>`;
  }
}
customElements.define('job-use', JobUse);
