import { get } from '../core/api.js';
import { Fresh, html, nothing } from '../core/part.js';
import { JobPanel } from './job-panel.js';
import { problemMark } from './marks.js';
import './line-chart.js';

/** @typedef {'cores' | 'memoryMib' | 'gpuUtilizationRatio' | 'gpuMemoryMib'} Measure */

/** The GPU use, CPU and memory of all of a job's workers over time. */
class JobUse extends JobPanel {
  use = new Fresh(this, (/** @type {AbortSignal} */ signal) => get(this.url('resource-use'), signal), 2_000);

  render() {
    /** @type {({at: string} & Record<Measure, ?number>)[]} */
    const samples = this.use.value?.items ?? [];
    /** @type {(name: Measure, label: string, colour: string, divisor?: number) => unknown} */
    const chart = (
      name,
      label,
      colour,
      divisor = 1,
    ) => html`<line-chart whole ?ratio=${name === 'gpuUtilizationRatio'} label=${label}
      .stamp=${samples} .series=${[{ name, label, colour, fill: true }]}
      .source=${() => samples.filter((one) => Number.isFinite(one[name])).map((one) => ({ x: Date.parse(one.at), y: Number(one[name]) / divisor }))}></line-chart>`;
    /** @type {(name: Measure, label: string, colour: string) => unknown} */
    const memory = (name, label, colour) =>
      samples.some((one) => Number(one[name]) >= 1024)
        ? chart(name, `${label} in GiB`, colour, 1024)
        : chart(name, `${label} in MiB`, colour);
    const hasGpu = samples.some((one) => Number.isFinite(one.gpuUtilizationRatio));
    return html`<div class="body">${problemMark(this.use.problem)}${
      samples.length > 1
        ? html`<div class="curves">
          ${hasGpu ? [chart('gpuUtilizationRatio', 'Mean GPU utilization', 'curve-b'), memory('gpuMemoryMib', 'Peak memory per GPU', 'curve-c')] : nothing}
          ${chart('cores', 'CPU cores', 'curve-a')}${memory('memoryMib', 'Memory', 'curve-d')}</div>`
        : html`<p class="muted">No samples. They begin after a few seconds of running.</p>`
    }</div>`;
  }
}
customElements.define('job-use', JobUse);
