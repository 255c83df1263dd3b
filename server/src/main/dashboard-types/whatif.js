/**
 * @typedef {{key: string, label: string, unit: string, asItIs: number | null, changed: number | null, mayBeChance: boolean}} Measure
 * @typedef {{change: string, runs: number, basis: string, cutShort: boolean, measures: Measure[]}} Result
 */
export {};
