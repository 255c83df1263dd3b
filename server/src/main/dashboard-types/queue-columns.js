/** @typedef {{queue: string, setting: string, unit: string, limit: number, used: ?number, resetsAt: ?string}} LimitUse */
/**
 * @typedef {object} Queue
 * @property {{name: string}} metadata
 * @property {Record<string, number> & {owns: string}} spec
 * @property {Record<string, number> & {admission: import('./admission.js').Rules, budgetRefillsAt: string, dollarsRefillAt: string, inherited: {setting: string, value: string, from: string}[], pausedBy?: string, unknownOwnNodes?: string, limits?: LimitUse[], spentPerUser?: Record<string, number>}} status
 * @typedef {import('../resources/dashboard/parts/table.js').Column<Queue>} Column
 */
export {};
