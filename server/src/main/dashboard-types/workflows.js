/**
 * @typedef {{name: string, id: number, state: string, needs: Record<string, string>, message?: string,
 *   service?: string}} Step
 * @typedef {{metadata: {id: string, name: string, user: string}, jobs: Step[],
 *   status: {state: string, submittedAt: string, finishedAt: ?string}}} Run
 */
export {};
