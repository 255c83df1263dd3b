/**
 * @typedef {object} Reservation
 * @property {{name: string}} metadata
 * @property {{kind: string, cron: ?string, zone: ?string, queues: string[], users: string[], note: string}} spec
 * @property {{open: boolean, startAt: ?string, endAt: ?string, nodes: string[], gpus: number}} status
 */
export {};
