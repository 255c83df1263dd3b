/**
 * @typedef {object} Job
 * @property {{id: number}} metadata
 * @property {{user: string, queue: string, priority: number, time: {limitSeconds: ?number},
 *   search?: {metric: string, goal: string}}} spec
 * @property {{state: string, workers: {rank: number, node: string, memberNumber?: number, member: boolean}[]}} status
 */
export {};
