// What the size and kind of the fleet allow.
import { live } from './live.js';

const MOST_STREAMED = 64;

// Whether the whole fleet fits on the stream; not before its size is known.
export const smallFleet = () => live.cluster !== undefined && live.cluster.nodes.total <= MOST_STREAMED;

export const simulates = () => live.cluster?.nodes.simulated > 0;

const names = new Intl.Collator('en', { numeric: true });
export const byName = (a, b) => names.compare(a.metadata.name, b.metadata.name);
