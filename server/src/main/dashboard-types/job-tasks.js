/**
 * @typedef {object} Task
 * @property {number} id
 * @property {number} index
 * @property {string} name
 * @property {string} state
 * @property {boolean} best
 * @property {number} attempt
 * @property {?number} exitCode
 * @property {?number} step
 * @property {Record<string, string>} values
 * @property {Record<string, ?number>} metrics
 * @typedef {import('../resources/dashboard/parts/table.js').Column<Task>} Column
 * @typedef {import('./curves.js').Point} Point
 * @typedef {{name: string, tasks: number, notFinite: number}} Metric
 * @typedef {{all: Metric[], metric: string, highest: boolean, ranked: Task[], best?: Task}} Ranking
 */
export {};
