/**
 * @typedef {object} Item
 * @property {string} [user]
 * @property {string} [queue]
 * @property {string} [gpuType]
 * @property {string} [hour]
 * @property {string} [day]
 * @property {string} [month]
 * @property {number} jobs
 * @property {number} gpuHours
 * @property {number} wastedRatio
 * @property {number} energyKwh
 * @property {number | null} idleGpuHours
 * @property {number | null} measuredEnergyKwh
 * @property {number | null} carbonKg
 * @property {number | null} costDollars
 * @property {number | null} wastedDollars
 * @property {number} knownCostDollars
 * @property {number} unpricedGpuHours
 * @typedef {{items: Item[], total: Item, gaps: {from: string | null, until: string}[]}} Report
 * @typedef {{key: string, label: string, from: number, until: number}} Period
 * @typedef {{cost: {dollarsPerSecond: number | null} | null, nodes: {simulated: number}}} Cluster
 */
export {};
