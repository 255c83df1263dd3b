/**
 * @typedef {{line: ?string, lastLines: string[], problem: string}} LastError
 * @typedef {{metadata: {id: number}, spec: {user: string, queue: string, realm: string},
 *   status: {state: string, attempt: number, retries: number, tasks: ?{failed: number}}}} Job
 */
export {};
