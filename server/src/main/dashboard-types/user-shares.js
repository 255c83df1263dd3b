/**
 * @typedef {{queue: string, user: string, realm: string, heldGpus: number, recentGpus: number,
 *   useRatio: number, rank: number, users: number}} UserShare
 */
export {};
