/**
 * Makes a server dial the proxy of a link instead of the other server. Each server still listens on the
 * address that is in the configuration, so the members agree on all addresses, as in a real cluster.
 */

/** The environment variable with the proxy's port for each port that a server dials, as JSON. */
export const PROXY_PORTS = 'TORTURE_PROXY_PORTS';

export type ProxyPorts = Readonly<Record<number, number>>;

export const readProxyPorts = (): ProxyPorts => JSON.parse(process.env[PROXY_PORTS] ?? '{}') as ProxyPorts;
