// The cluster's numbers over time: the controller's samples, then one for each message of the stream.
import { get } from './api.js';
import { router } from './router.js';

export const RANGES = [[15, '15 min'], [60, '1 h'], [360, '6 h'], [1440, '24 h']];
const RELOAD_MILLIS = 60_000;
const MAX_OWN_SAMPLES = 1_800;

const SERIES = {
  allocated: (c) => ratio(c.gpus.heldMilli, c.gpus.total * 1000),
  busy: (c) => c.telemetry?.utilizationRatio ?? null,
  pending: (c) => c.jobs.pending,
  running: (c) => c.jobs.running + c.jobs.scheduled,
  power: (c) => c.telemetry?.powerWatts ?? null,
  submitted: (c) => c.rates.submittedPerMinute,
  finished: (c) => c.rates.finishedPerMinute,
  failed: (c) => c.rates.failedPerMinute,
  available: (c) => c.gpus.total - c.gpus.down - c.gpus.faulted - c.gpus.suspect - c.gpus.notReady,
};

let owner = '';
let loadedAt = 0;
let loadedMinutes = 0;
let earlier = [];
let samples = [];

const ratio = (part, whole) => (whole > 0 ? part / whole : 0);

// Useful share of the GPU time that is settled; unknown until some is.
export function goodputOf(cluster) {
  const { startup, useful, lost, draining } = cluster.gpuSeconds;
  const settled = startup + useful + lost + draining;
  return settled > 0 ? useful / settled : null;
}

// The time range of the charts, from the address.
export const rangeMinutes = () => RANGES.find(([minutes]) => String(minutes) === router.route.filters.range)?.[0] ?? RANGES[0][0];

export function record(cluster) {
  if (owner !== cluster.startedAt) {
    owner = cluster.startedAt;
    earlier = [];
    samples = [];
    loadedAt = 0;
  }
  const sample = { t: Date.parse(cluster.time) };
  for (const [name, read] of Object.entries(SERIES)) sample[name] = read(cluster);
  samples.push(sample);
  if (samples.length > MAX_OWN_SAMPLES) samples.shift();
}

// Reads the controller's samples when the range has changed or they are a minute old.
export function keepLoaded() {
  if (rangeMinutes() !== loadedMinutes || Date.now() - loadedAt > RELOAD_MILLIS) load();
}

// The points of one series, and the last `most` values for a spark line.
export const points = (name) => [...earlier, ...samples].filter((s) => s[name] !== null).map((s) => ({ x: s.t, y: s[name] }));
export const recent = (name, most = 120) => [...earlier.slice(-most), ...samples].slice(-most).map((s) => s[name]).filter((v) => v !== null);

async function load() {
  loadedAt = Date.now();
  loadedMinutes = rangeMinutes();
  try {
    const minutes = loadedMinutes;
    const { items } = await get(`/api/v1/cluster/series?minutes=${minutes}`);
    if (minutes !== loadedMinutes) return;
    earlier = items.map((s) => ({
      t: Date.parse(s.time), allocated: s.allocatedRatio, busy: s.utilizationRatio,
      pending: s.pending, running: s.running, power: s.powerWatts, submitted: s.rates.submittedPerMinute,
      finished: s.rates.finishedPerMinute, failed: s.rates.failedPerMinute, available: s.availableGpus,
    }));
    samples = samples.filter((s) => s.t > earlier.at(-1).t);
  } catch {
    // The curves go on with this tab's samples until the next try.
  }
}
