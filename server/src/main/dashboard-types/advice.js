/**
 * @typedef {{p10: string | null, p50: string | null, p90: string | null, basis: string, ageSeconds: number}} Start
 * @typedef {{job: number, task?: string, owner: string, gpus: number, expectedRelease: string | null, atLimit?: boolean}} Blocker
 * @typedef {{change: string, startsIn: string, who: string}} Remedy
 * @typedef {{estimate: Start | null, blockers?: Blocker[], whatWouldHelp?: Remedy[]}} Advice
 */
export {};
