// GPUs as two bytes each, in the order of the layout: state and marks, then a level of 0 to 255.
import { live } from './live.js';
import { GPU_STATES } from './states.js';

// Computes once for each value: every message brings a new array, and several parts ask about it.
function perValue(compute) {
  const known = new WeakMap();
  return (value) => known.get(value) ?? known.set(value, compute(value)).get(value);
}

const rowsOf = perValue((layout) => {
  let first = 0;
  return layout.map((node) => {
    const row = { ...node, first };
    first += node.gpus;
    return row;
  });
});

const countsOf = perValue((cells) => {
  const counts = new Uint32Array(16);
  for (let i = 0; i < cells.length; i += 2) counts[cells[i] & 15]++;
  return GPU_STATES.map((_, i) => counts[i]);
});

// The present cells of all nodes, node by node: [{id, name, block, rack, gpus, first}].
export const cellRows = () => rowsOf(live.layout);

export const cellCount = () => live.cells.length >> 1;

export function cellAt(position) {
  const mark = live.cells[position * 2] ?? 0;
  return {
    state: GPU_STATES[mark & 15] ?? GPU_STATES[0],
    simulated: (mark & 64) !== 0,
    virtual: (mark & 128) !== 0,
    level: (live.cells[position * 2 + 1] ?? 0) / 255,
  };
}

// How many GPUs are in each state, in the order of GPU_STATES.
export const stateCounts = () => countsOf(live.cells);
