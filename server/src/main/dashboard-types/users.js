/**
 * @typedef {{name: string, disabled: boolean, disabledBy: ?string, role: ?string, groups: string[], queues: string[], defaultQueue: string,
 *   running: number, pending: number, heldGpuMilli: number, services: number, schedules: number}} User
 * @typedef {{id: string, user: string, role: string, queues: string[], note: string, expiresAt: ?string, usedAt: ?string, expired: boolean}} Token
 */
export {};
