/**
 * @typedef {{version: number, state: string, savedAt: string, bytes: number, copies: string[], problem: ?string,
 *   job: number, task?: string, jobName: string, checkpoint: boolean, files: number, step: ?number, dirty: boolean,
 *   commit: ?string, namedInputs: string[]}} Version
 * @typedef {{name: string, owner: string, sharedWith: string[], versionCount: number, versions: Version[]}} Result
 */
export {};
