/**
 * The parts of the API's `Service` that this screen reads.
 * @typedef {{min: number, max: number, metric: string, target: number}} Scaling
 * @typedef {{job: number, revision: number, phase: string, node: ?string, address: ?string, since: string, message: string}} Replica
 * @typedef {{at: string, from: number, to: number, trigger: string, reason: string}} Decision
 * @typedef {object} Service
 * @property {{name: string}} metadata
 * @property {{replicas: Scaling, route: {balance: string, models: string[]}, job: {queue: string, user: string, realm: string}}} spec
 * @property {{state: string, message: string, desired: number, ready: number, revision: number, startSeconds: ?number,
 *   replicas: Replica[], revisions: {number: number}[], decisions: Decision[], owner: string, models: string[],
 *   canary?: {revision: number, percent: number, requests: number, errors: number, stableRevision: number, stableRequests: number, stableErrors: number},
 *   autoscaling: ?{load: number, forecast: boolean, forecastReason: string}}} status
 */
export {};
