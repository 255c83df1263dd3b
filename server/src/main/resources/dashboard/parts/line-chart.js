import { Part, html } from '../core/part.js';
import { live } from '../core/live.js';
import { keepLoaded, points, rangeMinutes } from '../core/history.js';
import { moment, now } from '../core/format.js';
import { seesAll } from '../core/roles.js';

const CHART_FILE = '/webjars/chart.js/4.6.4/dist/chart.umd.js';
const LEAST_WINDOW_MILLIS = 60_000;
const REDRAW_MILLIS = 900;
let library;

// The chart library is large; it loads after the first paint.
function charts() {
  library ??= import(CHART_FILE).then(() => globalThis.Chart);
  return library;
}

// A live curve over the chosen time range. `series` is [{name, label, colour, fill, dashed}], `ratio` makes
// the axis 0 to 100 %. With `source`, which gives the points of a name, it shows those instead of the
// cluster's, and with `whole` all of them, whatever their time and range; `stamp` changes when they do.
// With `axis`, x is a number of that name, such as `step`, and not a time. `log` makes y logarithmic.
// A `quiet` series is thin, and not in the legend.
class LineChart extends Part {
  static properties = { series: { attribute: false }, label: {}, ratio: { type: Boolean }, unit: {}, axis: {}, log: { type: Boolean },
    source: { attribute: false }, whole: { type: Boolean }, stamp: { attribute: false } };

  constructor() {
    super();
    this.moved = () => {
      if (Date.now() - this.movedAt >= REDRAW_MILLIS) this.move();
    };
    this.themed = () => this.rebuild();
  }

  connectedCallback() {
    super.connectedCallback();
    live.addEventListener('cluster', this.moved);
    addEventListener('stoker-theme', this.themed);
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    live.removeEventListener('cluster', this.moved);
    removeEventListener('stoker-theme', this.themed);
    this.chart?.destroy();
    this.chart = undefined;
  }

  render() {
    return html`<div class="chart"><canvas role="img" aria-label=${this.label}></canvas></div>
      <div class="legend">${this.series.filter((s) => !s.quiet).map((s) => html`
        <span data-curve=${s.colour}><i></i>${s.label}<b data-value=${s.name}></b></span>`)}</div>`;
  }

  firstUpdated() {
    this.rebuild();
  }

  updated(changed) {
    if (changed.get('label') !== undefined || (changed.has('log') && this.chart)) this.rebuild();
    else if (changed.has('stamp')) this.move();
  }

  async rebuild() {
    const Chart = await charts();
    if (!this.isConnected) return;
    this.chart?.destroy();
    const style = getComputedStyle(document.documentElement);
    const colour = (name) => style.getPropertyValue(`--${name}`).trim();
    this.chart = new Chart(this.querySelector('canvas'), {
      type: 'line',
      data: {
        datasets: this.series.map((s) => ({
          label: s.label, data: [], borderColor: colour(s.colour), backgroundColor: `${colour(s.colour)}22`,
          borderWidth: s.quiet ? 0.7 : 1.6, borderDash: s.dashed ? [4, 3] : [], fill: s.fill ? 'origin' : false,
          stepped: s.stepped ?? false, tension: 0,
          // A single value makes no line.
          pointRadius: this.whole ? ({ dataset }) => (dataset?.data.length === 1 ? 3 : 0) : 0,
        })),
      },
      options: this.options(colour),
    });
    this.move();
  }

  short(value) {
    return String(Number(this.whole ? value.toPrecision(4) : value.toFixed(1)));
  }

  options(colour) {
    const format = (v) => (this.ratio ? `${Math.round(v * 100)}%` : `${this.short(v)}${this.unit ? ` ${this.unit}` : ''}`);
    const place = (x) => (this.axis ? String(Math.round(x)) : moment(x));
    const font = { family: getComputedStyle(document.body).fontFamily, size: 11 };
    return {
      animation: false, parsing: false, normalized: true, responsive: true, maintainAspectRatio: false,
      interaction: { mode: this.axis ? 'nearest' : 'index', intersect: false, axis: this.series.some((s) => s.quiet) ? 'xy' : 'x' },
      plugins: {
        legend: { display: false },
        tooltip: {
          animation: false, backgroundColor: colour('raised'), titleColor: colour('text'), bodyColor: colour('text'),
          borderColor: colour('line-strong'), borderWidth: 1, titleFont: font, bodyFont: font, boxWidth: 8, boxHeight: 8,
          callbacks: { title: (items) => place(items[0]?.parsed.x), label: (i) => ` ${i.dataset.label} ${format(i.parsed.y)}` },
        },
      },
      scales: {
        x: { type: 'linear', grid: { display: false }, border: { color: colour('line') }, ticks: { color: colour('faint'), font, maxTicksLimit: 6, precision: 0, includeBounds: !this.axis, maxRotation: 0, autoSkipPadding: 36, align: 'inner', callback: place } },
        y: {
          type: this.log ? 'logarithmic' : 'linear',
          min: this.whole && !this.series[0].fill ? undefined : 0, max: this.ratio ? 1 : undefined, suggestedMax: this.ratio ? 1 : this.whole ? undefined : 4, border: { display: false },
          grid: { color: colour('line') }, ticks: { color: colour('faint'), font, maxTicksLimit: this.log ? 6 : 5, precision: this.ratio || this.whole ? undefined : 0, callback: format },
        },
      },
    };
  }

  move() {
    if (!this.chart) return;
    this.movedAt = Date.now();
    // The controller's samples cover all queues; a caller who is bound to some gets only this tab's.
    if (!this.source && seesAll()) keepLoaded();
    const end = now();
    let first = end;
    this.series.forEach((s, i) => {
      const data = (this.source ?? points)(s.name);
      if (this.chart.data.datasets[i]) this.chart.data.datasets[i].data = data;
      if (data.length) first = Math.min(first, data[0].x);
      if (s.quiet) return;
      const last = data.at(-1)?.y;
      const text = last === undefined ? '–' : this.ratio ? `${Math.round(last * 100)}%` : this.short(last);
      this.querySelector(`[data-value="${CSS.escape(s.name)}"]`).textContent = text;
    });
    if (this.whole) {
      const last = Math.max(first + (this.axis ? 1 : 1_000), ...this.chart.data.datasets.map((set) => set.data.at(-1)?.x ?? 0));
      Object.assign(this.chart.options.scales.x, { min: first, max: last });
      this.chart.update('none');
      return;
    }
    const span = Math.min(rangeMinutes() * 60_000, Math.max(LEAST_WINDOW_MILLIS, end - first));
    this.chart.options.scales.x.min = end - span;
    this.chart.options.scales.x.max = end;
    this.chart.update('none');
  }
}
customElements.define('line-chart', LineChart);
