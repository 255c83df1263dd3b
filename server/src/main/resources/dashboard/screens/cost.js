import { html, nothing } from 'lit';
import { get, query } from '../core/api.js';
import { count, dollars, percent } from '../core/format.js';
import { goodputOf } from '../core/history.js';
import { live } from '../core/live.js';
import { Fresh, Part, Watch, polled } from '../core/part.js';
import { router, filters } from '../core/router.js';
import { amount, measured, PERIODS, periodStart } from '../core/usage.js';
import { billingMap } from '../parts/billing-map.js';
import { empty, problemMark, warningMark } from '../parts/marks.js';
import { segments } from '../parts/segments.js';

/** @import { Item, Report, Period, Cluster } from 'types/cost.js' */

const MAX_MAP_ROWS = 20;
const MAX_TABLE_ROWS = 200;
const GROUPS = [
  ['queue', 'Queue'],
  ['user', 'User'],
  ['gpu-type', 'GPU type'],
];
const RANGES = [
  ['hour', '24 hours'],
  ['day', '30 days'],
  ['month', '12 months'],
];

/** @param {Item} item */
const groupName = (item) => item.queue ?? item.user ?? (item.gpuType || 'no GPU');

/** @param {Item} item */
const periodKey = (item) => item.day ?? item.month ?? String(Date.parse(item.hour ?? ''));

/**
 * Returns the columns up to now.
 * @param {string} step
 * @returns {Period[]}
 */
function periods(step) {
  /** @param {number} number */
  const two = (number) => String(number).padStart(2, '0');
  return Array.from({ length: PERIODS[step] }, (_, i) => {
    const at = periodStart(step, i);
    const span = { from: at.getTime(), until: periodStart(step, i + 1).getTime() };
    const month = `${at.getFullYear()}-${two(at.getMonth() + 1)}`;
    if (step === 'hour')
      return { ...span, key: String(span.from), label: `${two(at.getHours())}:${two(at.getMinutes())}` };
    const day = `${month}-${two(at.getDate())}`;
    return step === 'day' ? { ...span, key: day, label: day.slice(5) } : { ...span, key: month, label: month };
  });
}

/** @type {(label: string, value: string, note: string) => unknown} */
const tile = (label, value, note) =>
  html`<div class="tile"><dt>${label}</dt><dd data-stat=${label.toLowerCase()}>${value}</dd><dd><small>${note}</small></dd></div>`;

/** @type {(label: string, value: number | null, unit: string) => unknown} */
const measuredTile = (label, value, unit) =>
  typeof value === 'number' ? tile(label, amount(value), unit) : tile(label, 'unknown', 'not measured');

/** Waste and goodput are shares of different totals, so they do not add up to 100%. */
function wasteNote() {
  const { cluster } = /** @type {{cluster?: Cluster}} */ (live);
  const goodput = cluster ? goodputOf(cluster) : null;
  return html`<p class="muted" data-waste>Waste is start-up, lost work and stopping, counted when a worker ends. Idle time is measured on the GPUs, and counted separately.
    ${goodput === null ? nothing : html`Ended attempts alone, since the cluster began, have a goodput of ${percent(goodput)}.`}</p>`;
}

/** What GPU time cost, by queue, user or GPU type and over time. */
class CostScreen extends Part {
  constructor() {
    super();
    new Watch(this, live, 'cluster');
    new Watch(this, router, 'route');
    this.asked = '';
    this.usage = new Fresh(this, (/** @type {AbortSignal} */ signal) => this.read(signal), 5_000);
    this.prices = polled(this, '/api/v1/prices?limit=200', 30_000);
  }

  view() {
    return {
      by: (GROUPS.find(([key]) => key === filters().by) ?? GROUPS[0])[0],
      step: (RANGES.find(([key]) => key === filters().step) ?? RANGES[0])[0],
    };
  }

  willUpdate() {
    if (this.asked !== JSON.stringify(this.view())) this.usage.refresh();
  }

  /** @param {AbortSignal} signal */
  async read(signal) {
    this.asked = JSON.stringify(this.view());
    const { by, step } = this.view();
    const columns = periods(step);
    const range = {
      since: new Date(columns[0].from).toISOString(),
      zone: Intl.DateTimeFormat().resolvedOptions().timeZone,
    };
    const [sums, cells] = await Promise.all(
      [by, `${by},${step}`].map((groups) => get(`/api/v1/usage${query({ by: groups, ...range })}`, signal)),
    );
    return { columns, sums, cells };
  }

  render() {
    const { by, step } = this.view();
    const cluster = /** @type {{cluster?: Cluster}} */ (live).cluster;
    return html`<div class="screen-head"><h1>Cost</h1>
        ${cluster?.nodes.simulated ? html`<span class="badge simulated">includes simulated work at assumed prices</span>` : nothing}<span class="grow"></span>
        ${segments('Group by', 'by', GROUPS, by)}${segments('Time range', 'step', RANGES, step)}</div>
      ${problemMark(this.usage.problem)}${this.usage.value ? this.report(this.usage.value, cluster?.cost?.dollarsPerSecond ?? null) : nothing}`;
  }

  /**
   * @param {{columns: Period[], sums: Report, cells: Report}} usage
   * @param {number | null} perSecond
   */
  report({ columns, sums, cells }, perSecond) {
    const { total, gaps } = sums;
    const items = sums.items.toSorted((a, b) => b.knownCostDollars - a.knownCostDollars || b.gpuHours - a.gpuHours);
    const marked = columns.map((column) => ({
      ...column,
      gap: gaps.some(
        (gap) => Date.parse(gap.until) > column.from && (!gap.from || Date.parse(gap.from) < column.until),
      ),
    }));
    return html`${warningMark(total.unpricedGpuHours > 0 && `${amount(total.unpricedGpuHours)} GPU-hours had no price; the rest cost ${dollars(total.knownCostDollars)}.`)}
      ${gaps.map((gap) => warningMark(`The history has a gap ${gap.from ? `from ${new Date(gap.from).toLocaleString()} ` : ''}until ${new Date(gap.until).toLocaleString()}.`))}
      <dl class="headline cost">${tile('Now', perSecond === null ? 'unknown' : `${dollars(perSecond * 3600)}/h`, perSecond === null ? 'no price' : `${dollars(perSecond)} a second`)}
        ${tile('Cost', dollars(total.costDollars), `${amount(total.gpuHours)} GPU-hours`)}
        ${tile('Wasted', dollars(total.wastedDollars), `${percent(total.wastedRatio, 1)} of GPU time`)}
        ${measuredTile('Idle', total.idleGpuHours, 'GPU-hours')}
        ${measuredTile('Measured energy', total.measuredEnergyKwh, 'kWh')}
        ${tile('Energy', `${amount(total.energyKwh)} kWh`, total.carbonKg === null ? 'estimated' : `${amount(total.carbonKg)} kg CO₂, estimated`)}</dl>
      <div class="stack">${wasteNote()}<section class="panel"><header><h2>Billing heat map</h2><span class="grow"></span>
          ${items.length > MAX_MAP_ROWS ? `top ${MAX_MAP_ROWS} of ${count(items.length)}` : nothing}</header>
        <div class="body">${
          items.length
            ? billingMap(
                items.slice(0, MAX_MAP_ROWS).map(groupName),
                marked,
                new Map(cells.items.map((item) => [`${periodKey(item)} ${groupName(item)}`, item])),
              )
            : empty('No usage in this range', '')
        }</div></section>
      <section class="panel"><div class="table-wrap" tabindex="0">${this.table(items)}</div></section>${this.priceList()}</div>`;
  }

  /** @param {Item[]} items */
  table(items) {
    return html`<table><thead><tr><th>Name</th>${['Cost', 'GPU-hours', 'Wasted', 'Idle GPU-hours', 'Jobs', 'Estimated kWh', 'Measured kWh'].map((label) => html`<th class="num">${label}</th>`)}</tr></thead>
      <tbody>${items.slice(0, MAX_TABLE_ROWS).map(
        (item) => html`<tr data-usage=${groupName(item)}><td class="clip name">${groupName(item)}</td>
        ${[
          dollars(item.costDollars),
          amount(item.gpuHours),
          percent(item.wastedRatio, 1),
          measured(item.idleGpuHours),
          count(item.jobs),
          amount(item.energyKwh),
          measured(item.measuredEnergyKwh),
        ].map((text) => html`<td class="num">${text}</td>`)}</tr>`,
      )}
      </tbody></table>${items.length > MAX_TABLE_ROWS ? html`<p class="pager muted">${MAX_TABLE_ROWS} of ${count(items.length)} shown</p>` : nothing}`;
  }

  priceList() {
    /** @type {{name: string, unit: string, value: number | null}[]} */
    const prices = this.prices.value?.items ?? [];
    return html`<section class="panel"><header><h2>Prices now</h2></header><div class="body flush">${problemMark(this.prices.problem)}${
      prices.length
        ? html`<table><tbody>${prices.map((price) => html`<tr><td class="clip mono">${price.name}</td><td class="num name">${price.value ?? 'unknown'}</td><td class="muted">${price.unit}</td></tr>`)}</tbody></table>`
        : empty('No price is set', html`For example: <code>stoker price set H100 3</code>`)
    }</div></section>`;
  }
}
customElements.define('cost-screen', CostScreen);
