/** @typedef {{user: string | null, role: string, queues: string[], token: string | null}} Identity */
export {};
