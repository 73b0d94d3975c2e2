/** The exported ApiServer. It loads etcd's API and its gRPC packages only in a program that starts one. */

import type { ApiServerOptions, ApiServer as LoadedServer } from './api/api-server.ts';

/** Serves etcd's API (gRPC, gRPC-web, Connect and JSON) and the HTTP status endpoints on one port. */
export class ApiServer {
  private readonly server: LoadedServer;

  private constructor(server: LoadedServer) {
    this.server = server;
  }

  /**
   * Starts listening. Rejects with the system error if the port cannot be bound, and with InvalidOptionsError
   * if a certificate is unusable.
   */
  static async start(options: ApiServerOptions): Promise<ApiServer> {
    const loaded = await import('./api/api-server.ts');
    return new ApiServer(await loaded.ApiServer.start(options));
  }

  /** The bound address, as `host:port`. */
  get address(): string {
    return this.server.address;
  }

  /** Stops accepting calls, gives open ones `graceMs` (5,000) to finish, then closes all connections. */
  close(graceMs?: number): Promise<void> {
    return this.server.close(graceMs);
  }
}
