import { Part, Fresh, html } from '../core/part.js';
import { get } from '../core/api.js';
import { trim } from '../core/format.js';
import './line-chart.js';

const EVERY_MILLIS = 2_000;
const COLOURS = ['curve-a', 'curve-b', 'curve-c', 'curve-d'];
const FIRST = ['loss', 'samples_per_second', 'tokens_per_second', 'steps_per_second'];
const FIRST_CHARTS = 3;

// What a job said about itself over time: its step, loss, throughput and any other number, a chart each.
class JobCurves extends Part {
  static properties = { jobId: {}, progress: { attribute: false }, chosen: { state: true } };

  constructor() {
    super();
    this.series = new Fresh(this, (signal) => get(`/api/v1/jobs/${this.jobId}/series`, signal), EVERY_MILLIS);
  }

  willUpdate() {
    this.curves = new Map((this.series.value?.items ?? []).map((one) => [one.name,
      one.points.map((p) => ({ x: Date.parse(p.at), y: p.value ?? NaN }))]));
    // Who tells steps but no throughput still has one.
    if (this.curves.has('step') && !this.curves.has('steps_per_second')) {
      const rate = speed(this.curves.get('step'));
      if (rate.length > 1) this.curves.set('steps_per_second', rate);
    }
  }

  names() {
    const known = [...this.curves.keys()].filter((name) => name !== 'step');
    const first = FIRST.filter((name) => known.includes(name));
    return [...first, ...known.filter((name) => !first.includes(name)), ...(this.curves.has('step') ? ['step'] : [])];
  }

  toggle(name, shown) {
    this.chosen = shown.includes(name) ? shown.filter((one) => one !== name) : [...shown, name];
  }

  render() {
    const names = this.names();
    const shown = (this.chosen ?? names.slice(0, FIRST_CHARTS)).filter((name) => names.includes(name));
    const { of } = this.progress ?? {};
    const step = this.curves.get('step')?.at(-1)?.y ?? this.progress?.step;
    return html`${of ? html`<div class="row"><progress max=${of} value=${step} aria-label="steps"></progress><span class="mono">${step} of ${of} steps, ${trim((step * 100) / of)} %</span></div>`
      : step ? html`<p class="mono">step ${step}</p>` : ''}
      ${names.length > 1 ? html`<div class="segments curve-names" role="group" aria-label="Metrics shown">${names.map((name) => html`
        <button aria-pressed=${shown.includes(name)} @click=${() => this.toggle(name, shown)}>${name}</button>`)}</div>` : ''}
      ${shown.map((name) => html`<line-chart whole .source=${() => this.curves.get(name) ?? []} .stamp=${this.series.value}
        .series=${[{ name, label: name, colour: COLOURS[names.indexOf(name) % COLOURS.length] }]} label=${`${name} over time`}></line-chart>`)}`;
  }
}
customElements.define('job-curves', JobCurves);

function speed(steps) {
  const rate = [];
  for (let i = 1; i < steps.length; i++) {
    const seconds = (steps[i].x - steps[i - 1].x) / 1000;
    // A new attempt goes back to its checkpoint.
    if (seconds > 0 && steps[i].y >= steps[i - 1].y) rate.push({ x: steps[i].x, y: (steps[i].y - steps[i - 1].y) / seconds });
  }
  return rate;
}
