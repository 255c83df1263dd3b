/** @typedef {{step: ?number, of: ?number, scalars: Record<string, ?number>, lastStepAt?: string}} Progress */
export {};
