/** @typedef {{name: string, type: string, bytes: number, modifiedAt: string}} Entry */
export {};
