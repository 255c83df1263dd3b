/**
 * @typedef {{gpuHours: number, costDollars: number | null, knownCostDollars: number}} Usage
 * @typedef {{key: string, label: string, gap: boolean}} Column
 */
export {};
