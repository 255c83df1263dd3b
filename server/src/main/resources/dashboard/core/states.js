// The states as people see them: word, tone, shape. Colour never stands alone.

const JOB = {
  SCHEDULED: { word: 'starting', tone: 'changing', shape: 'half' },
  RUNNING: { tone: 'running', shape: 'dot' },
  COMPLETED: { tone: 'good', shape: 'square' },
  FAILED: { tone: 'danger', shape: 'cross' },
  CANCELLED: { shape: 'cross' },
  TIMED_OUT: { tone: 'warn', shape: 'cross' },
  DEADLINE_MISSED: { tone: 'warn', shape: 'cross' },
  REJECTED: { tone: 'danger', shape: 'cross' },
};
const NODE = {
  UP: { tone: 'good', shape: 'dot' },
  SUSPECT: { tone: 'warn', shape: 'half' },
  LOST: { tone: 'danger', shape: 'cross' },
  DRAINED: { tone: 'changing' },
  DRAINING: { tone: 'changing', shape: 'half' },
};

// What a GPU does now, in the order of the numbers in a heatmap message.
export const GPU_STATES = [
  { key: 'idle', word: 'unallocated', tone: 'idle', glyph: '░' },
  { key: 'allocated', word: 'running', tone: 'running', glyph: '▓' },
  { key: 'draining', word: 'draining', tone: 'changing', glyph: '▒' },
  { key: 'faulted', word: 'faulted', tone: 'faulted', glyph: '✖' },
  { key: 'suspect', word: 'suspect', tone: 'quarantined', glyph: '◇' },
  { key: 'down', word: 'down', tone: 'down', glyph: '■' },
  { key: 'not_ready', word: 'not ready', tone: 'ember', glyph: '◌' },
];
export const gpuState = (key) => GPU_STATES.find((s) => s.key === key) ?? GPU_STATES[0];

const upper = (name) => String(name ?? '').toUpperCase();
export const words = (name) => name?.toLowerCase().replaceAll('_', ' ');
const state = (known, name) => ({ word: words(name) ?? 'unknown', tone: 'idle', shape: 'ring', ...known[upper(name)] });

export const jobState = (name) => state(JOB, name);
export const nodeState = (display) => state(NODE, display);
export const isLive = (name) => ['PENDING', 'SCHEDULED', 'RUNNING'].includes(upper(name));

const FAULT = { GPU_ERROR: 'GPU error', GPU_SLOW: 'GPU slow' };
export const FAULT_KINDS = ['NODE_DOWN', 'NODE_SILENT', ...Object.keys(FAULT), 'NETWORK'];
export const faultKind = (name) => FAULT[upper(name)] ?? words(name ?? '');
