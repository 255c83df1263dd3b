// The live picture: one SSE stream, its newest messages, and how fresh they are. Components read the
// fields and listen to the topics; nothing here draws.
import { record } from './history.js';
import { serverSays } from './format.js';
import { readEvents } from './event-stream.js';

const STALE_AFTER_MILLIS = 3_000;
const RECONNECT_MILLIS = 2_000;
const KEPT_EVENTS = 500;
const STEPS = new Set(['GangPlaced', 'WorkerStarted', 'WorkerExited', 'AllocationReleased', 'AttemptEnded', 'JobResumed']);

export const live = new EventTarget();
Object.assign(live, {
  state: 'connecting', // connecting, live, stale, lost
  lastAt: 0,
  cluster: undefined,
  nodes: new Map(),
  faults: new Map(),
  events: [],
  layout: [],
  cells: new Uint8Array(0),
  problem: undefined,
});

let source;
let wanted = 'cluster';
let retry;
let wholeNodes = false;
let resting = false;
let giveTurnBack;
const late = new Set();

// Asks for other topics; the stream is opened again only when they differ.
export function subscribe(topics) {
  const text = ['cluster', ...topics].join(',');
  if (text === wanted && source) return;
  wanted = text;
  open();
  restUnlessAlone();
}

// A browser makes six connections to a server, and each stream holds one: the seventh tab would never load.
// So one hidden tab goes on listening, and the others rest until they are shown.
function restUnlessAlone() {
  if (!document.hidden || giveTurnBack) return;
  navigator.locks?.request('stoker-hidden-stream', { ifAvailable: true }, (turn) => {
    if (!document.hidden || !source || giveTurnBack) return undefined;
    if (turn) return new Promise((resolve) => { giveTurnBack = resolve; });
    leave();
    resting = true;
    return undefined;
  });
}

// The session has changed: the stream stays closed until somebody subscribes again.
export function leave() {
  source?.abort();
  source = undefined;
  resting = false;
  clearTimeout(retry);
}

async function open(lastId = '') {
  resting = false;
  source?.abort();
  clearTimeout(retry);
  source = new AbortController();
  const { signal } = source;
  let seen = lastId;
  const problem = await readEvents(`/api/v1/stream?topics=${encodeURIComponent(wanted)}`, lastId, signal, (type, data, id) => {
    seen = id || seen;
    arrived();
    HANDLERS[type]?.(JSON.parse(data));
    announce(type);
  }).catch((failure) => failure);
  if (signal.aborted) return;
  source.abort();
  live.problem = problem?.status ? problem : undefined;
  setState('lost');
  retry = setTimeout(() => open(seen), RECONNECT_MILLIS);
  if (problem?.status === 401) live.dispatchEvent(new Event('stranger'));
}

const HANDLERS = {
  hello({ resumed }) {
    wholeNodes = !resumed;
  },
  reset() {
    live.nodes.clear();
    live.faults.clear();
    live.events = [];
    // The server sends full lists only to a new subscriber.
    source.abort();
    clearTimeout(retry);
    retry = setTimeout(open, 100);
  },
  cluster(data) {
    live.cluster = data;
    serverSays(data.time);
    record(data);
  },
  nodes({ changed = [], removed = [] }) {
    // The first message of a new stream names every node: what it does not name is gone.
    if (wholeNodes) live.nodes.clear();
    wholeNodes = false;
    for (const node of changed) live.nodes.set(node.metadata.id, node);
    for (const id of removed) live.nodes.delete(id);
  },
  faults({ changed = [] }) {
    for (const fault of changed) live.faults.set(fault.metadata.id, fault);
    while (live.faults.size > 2_000) live.faults.delete(live.faults.keys().next().value);
  },
  events({ items = [] }) {
    addEvents(items);
  },
  layout(data) {
    live.layout = data.nodes.map(([id, name, block, rack, gpus]) => ({ id, name, block, rack, gpus }));
  },
  heatmap(data) {
    live.cells = Uint8Array.from(atob(data.cells), (letter) => letter.charCodeAt(0));
  },
};

// Newest first, each once. Steps of single workers stay on the page of their job.
export function addEvents(items) {
  const known = new Set(live.events.map((e) => e.sequence));
  const fresh = items.filter((e) => !known.has(e.sequence) && !STEPS.has(e.type));
  live.events = [...fresh, ...live.events].sort((a, b) => b.sequence - a.sequence).slice(0, KEPT_EVENTS);
}

// A hidden page keeps its numbers and draws nothing; it catches up when it is shown again.
function announce(topic) {
  if (document.hidden) late.add(topic);
  else live.dispatchEvent(new Event(topic));
}
document.addEventListener('visibilitychange', () => {
  restUnlessAlone();
  if (document.hidden) return;
  giveTurnBack?.();
  giveTurnBack = undefined;
  if (resting) open();
  for (const topic of late) live.dispatchEvent(new Event(topic));
  late.clear();
});

function arrived() {
  live.lastAt = Date.now();
  live.problem = undefined;
  setState('live');
}

function setState(state) {
  if (live.state === state) return;
  live.state = state;
  live.dispatchEvent(new Event('state'));
}

setInterval(() => {
  if (live.state === 'live' && Date.now() - live.lastAt > STALE_AFTER_MILLIS) setState('stale');
  if (live.state !== 'live') live.dispatchEvent(new Event('state'));
}, 1_000);
