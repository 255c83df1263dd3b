/** @typedef {{issuer: string, clientId: string, authorizationUrl: string, scope: string}} Provider */
export {};
