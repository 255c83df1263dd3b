/**
 * @typedef {import('./curves.js').Point} Point
 * @typedef {{id: string, name: string, state: string, curves: Map<string, Point[]>}} Run
 */
export {};
