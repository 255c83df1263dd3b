/**
 * @typedef {{key: string, user: string, model: string, requests: number, estimatedRequests: number, promptTokens: number,
 *   completionTokens: number, costDollars: ?number, gpuHoursPerMillionTokens: ?number, dollarsPerMillionTokens: ?number}} Item
 */
export {};
