/**
 * The parts of the API's replies that this screen reads.
 * @typedef {{state: string, nodes: number, healthy: number, degraded: number, atRisk: number, failed: number, expectedFailures: ?number}} Summary
 * @typedef {{block: string, rack: string, summary: Summary, maxNodeRisk: ?number, unhealthyNodes: string[]}} Rack
 * @typedef {{kind: string, gpu: ?number, openedAt?: string, message?: string, evidence?: string}} Evidence
 * @typedef {{name: string, rack: string, state: string, risk: ?number, basis: string, repeatOffender: boolean, probationUntil?: string, incidents: number,
 *   openFaults: Evidence[], history: Evidence[], findings: Evidence[], gpus: {index: number, state: string}[]}} Node
 * @typedef {{mode: string, summary: Summary, nodes: Node[],
 *   predictor: {hits: number, falseAlarms: number, failures: number, precision: ?number, recall: ?number}}} Health
 */
export {};
