/**
 * @typedef {{metadata: {id: number, name: string}, spec: {user: string, queue: string, realm: string, time: {limitSeconds: ?number}},
 *   status: {state: string, display: string, request: string, attempt: number, retries: number, runSeconds: number,
 *   startedAt: ?string, finishedAt: ?string, message: ?string, reason: ?{message: string}, estimate: ?{p50: ?string},
 *   tasks: ?{failed: number}, progress: ?import('./job-words.js').Progress}}} Job
 * @typedef {import('../resources/dashboard/parts/table.js').Column<Job>} Column
 */
export {};
