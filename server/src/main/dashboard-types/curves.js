/** @typedef {{at: string, step: ?number, value: ?number}} Point */
export {};
