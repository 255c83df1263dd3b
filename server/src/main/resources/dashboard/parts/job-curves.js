import { Part, Fresh, html } from '../core/part.js';
import { get } from '../core/api.js';
import { curve, hasSteps, isPositive, lossName } from '../core/curves.js';
import { trim } from '../core/format.js';
import { stepText } from './job-words.js';
import './line-chart.js';

const EVERY_MILLIS = 2_000;
const COLOURS = ['curve-a', 'curve-b', 'curve-c', 'curve-d'];
const FIRST = ['samples_per_second', 'tokens_per_second', 'steps_per_second'];

// What a job said about itself over time: its step, loss, throughput and any other number, a chart each.
class JobCurves extends Part {
  static properties = { jobId: {}, progress: { attribute: false }, chosen: { state: true }, log: { state: true } };

  constructor() {
    super();
    this.series = new Fresh(this, (signal) => get(`/api/v1/jobs/${this.jobId}/series`, signal), EVERY_MILLIS);
  }

  willUpdate() {
    this.curves = new Map((this.series.value?.items ?? []).map((one) => [one.name, one.points]));
    // Who tells steps but no throughput still has one.
    if (this.curves.has('step') && !this.curves.has('steps_per_second')) {
      const rate = speed(this.curves.get('step'));
      if (rate.length > 1) this.curves.set('steps_per_second', rate);
    }
  }

  names() {
    const known = [...this.curves.keys()].filter((name) => name !== 'step');
    const first = [lossName(known), ...FIRST].filter((name) => known.includes(name));
    return [...first, ...known.filter((name) => !first.includes(name)), ...(this.curves.has('step') ? ['step'] : [])];
  }

  toggle(name, shown) {
    this.chosen = shown.includes(name) ? shown.filter((one) => one !== name) : [...shown, name];
  }

  render() {
    const names = this.names();
    const shown = (this.chosen ?? names.slice(0, 1)).filter((name) => names.includes(name));
    const { of } = this.progress ?? {};
    const step = this.curves.get('step')?.at(-1)?.value ?? this.progress?.step;
    const loss = lossName(names);
    const log = shown.some((name) => this.isLog(name, loss));
    return html`${step ? html`<div class="row">${of ? html`<progress max=${of} value=${step} aria-label="steps"></progress>` : ''}
        <span>step ${stepText({ step, of })}${of ? `, ${trim((step * 100) / of)}%` : ''}</span></div>` : ''}
      <div class="row">${names.length > 1 ? html`<div class="segments curve-names" role="group" aria-label="Metrics shown">${names.map((name) => html`
        <button aria-pressed=${shown.includes(name)} @click=${() => this.toggle(name, shown)}>${name}</button>`)}</div>` : ''}
        <button class="small" aria-pressed=${log} @click=${() => { this.log = !log; }}>Log scale</button></div>
      ${shown.map((name) => this.chart(name, COLOURS[names.indexOf(name) % COLOURS.length], this.isLog(name, loss)))}`;
  }

  isLog(name, loss) {
    return (this.log ?? name === loss) && isPositive(this.curves.get(name));
  }

  chart(name, colour, log) {
    const points = this.curves.get(name);
    const byStep = name !== 'step' && hasSteps(points) && (points.length < 2 || points.some((p) => p.step !== points[0].step));
    const data = byStep ? curve(points, true) : points.map((p) => ({ x: Date.parse(p.at), y: p.value ?? NaN }));
    const label = `${name} ${byStep ? 'by step' : 'over time'}`;
    return html`<line-chart whole ?log=${log} .axis=${byStep ? 'step' : ''} .source=${() => data} .stamp=${this.series.value}
      .series=${[{ name, label, colour }]} label=${label}></line-chart>`;
  }
}
customElements.define('job-curves', JobCurves);

function speed(steps) {
  const rate = [];
  for (let i = 1; i < steps.length; i++) {
    const seconds = (Date.parse(steps[i].at) - Date.parse(steps[i - 1].at)) / 1000;
    // A new attempt goes back to its checkpoint.
    if (seconds > 0 && steps[i].value >= steps[i - 1].value) rate.push({ ...steps[i], value: (steps[i].value - steps[i - 1].value) / seconds });
  }
  return rate;
}
