/**
 * @typedef {object} Schedule
 * @property {{name: string}} metadata
 * @property {{cron: string, zone: string, overlap: string, paused: boolean, job: {user: string, queue: string}}} spec
 * @property {{nextTimes: string[], runs: {dueAt: string, jobId: number, state: ?string, workflow?: string}[]}} status
 */
export {};
