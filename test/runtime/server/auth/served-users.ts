/** An API server with authentication enabled, for one test. */
import { type Client, createClient } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import { hashSync } from 'bcryptjs';
import type { ApiServerOptions } from '../../../../runtime/server/api/api-server.ts';
import { Auth, KV, Permission_Type } from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import { base64, type Served, serve } from '../api/served.ts';

export interface ServedUsers extends Served {
  readonly auth: Client<typeof Auth>;
  readonly kv: Client<typeof KV>;
  /** Auth tokens by user name. Each user's password is its name. */
  readonly tokens: { readonly root: string; readonly ann: string; readonly eve: string };
}

export const bytes = (text: string) => Buffer.from(text);

/** The options of a call with a token. */
export const by = (token: string) => ({ headers: { token } });

/**
 * Enables authentication before it returns. `root` may do everything, `ann` may read and write the keys from
 * a to c, and `eve` has no permissions.
 */
export async function serveUsers(options: Partial<ApiServerOptions> = {}): Promise<ServedUsers> {
  const served = await serve(options);
  const transport = createGrpcTransport({ baseUrl: served.url });
  const auth = createClient(Auth, transport);
  // The cheapest hash that the server accepts. Its own would cost 50 ms here, and again at each login.
  for (const name of ['root', 'ann', 'eve'])
    await auth.userAdd({ name, hashedPassword: base64(hashSync(name, 4)) });
  await auth.userGrantRole({ user: 'root', role: 'root' });
  await auth.roleAdd({ name: 'letters' });
  const perm = { permType: Permission_Type.READWRITE, key: bytes('a'), rangeEnd: bytes('d') };
  await auth.roleGrantPermission({ name: 'letters', perm });
  await auth.userGrantRole({ user: 'ann', role: 'letters' });
  await auth.authEnable({});
  const tokenOf = async (name: string) => (await auth.authenticate({ name, password: name })).token;
  const tokens = { root: await tokenOf('root'), ann: await tokenOf('ann'), eve: await tokenOf('eve') };
  return { ...served, auth, kv: createClient(KV, transport), tokens };
}
