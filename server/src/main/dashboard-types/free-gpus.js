/**
 * @typedef {{name: string, free: number, owner?: string}} OnNode
 * @typedef {{type: string, realm: string, total: number, free: number, allocated: number, reserved: number,
 *   freeOnOwnedNodes: number, mostOnOneNode: number, nodeCount: number, nodes: OnNode[]}} GpuType
 * @typedef {{user: string, gpuMilli: number}} Holder
 */
export {};
