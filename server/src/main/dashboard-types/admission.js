/**
 * @typedef {{members: string[], maxPriority: ?number, defaultTimeSeconds: number, maxTimeSeconds: number, memoryMibPerGpu: number,
 *   cpuMilliPerGpu: number, maxWaitingPerUser: number, maxGraceSeconds: number, nodeSelector: ?string}} Rules
 * @typedef {{rules: Map<string, Rules>, defaultQueue: string}} Choices
 */
export {};
