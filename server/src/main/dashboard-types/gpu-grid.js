/**
 * @typedef {{id: number, name: string, task?: string, user: string, lastStepAt?: string, limitAt?: string}} Holder
 * @typedef {{node: string, index: number, type: string, realm: string, virtual: boolean, state: string,
 *   heldMilli: number, jobs: Holder[], owner?: string, reservation?: string}} Gpu
 */
export {};
