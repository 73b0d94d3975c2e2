/** The flags and environment variables for connecting to a cluster. They are the same as etcdctl's. */

import { type Command, InvalidArgumentError, Option } from 'commander';
import { endpointOf, urlOf, urlProblem } from '../../../node/transport/endpoint.ts';
import { CommandLineError } from '../command-errors.ts';
import type { Environment } from '../settings/environment-settings.ts';

export interface UserFlags {
  readonly user?: string;
  readonly password?: string;
}

export interface ClientFlags extends UserFlags {
  readonly endpoints?: string;
  readonly cacert?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly insecureSkipTlsVerify?: string;
}

export interface User {
  readonly name: string;
  readonly password: string;
}

export interface ClientTls {
  readonly trustedCaFile: string | undefined;
  readonly own: { readonly certFile: string; readonly keyFile: string } | null;
  readonly skipsVerification: boolean;
}

export interface ClientSettings {
  readonly endpoints: readonly string[];
  /** True if the endpoints are the defaults, because neither --endpoints nor ETCDCTL_ENDPOINTS is set. */
  readonly areGuessed: boolean;
  /** For addresses without a scheme. */
  readonly scheme: 'http' | 'https';
  readonly user: User | null;
  /** If null, servers are verified against the public CAs, and no client certificate is presented. */
  readonly tls: ClientTls | null;
}

/** The client ports of the servers of `raftchart start`. */
const DEFAULT_ENDPOINTS = '127.0.0.1:2379,127.0.0.1:2381,127.0.0.1:2383';

/** @param who Describes the user that the command needs. */
export function withUserFlags(command: Command, who: string): Command {
  return command
    .option('--user <name[:password]>', `${who} (env: ETCDCTL_USER)`)
    .option('--password <password>', 'the password of --user (env: ETCDCTL_PASSWORD)');
}

/** @param who Describes the user that the command needs. */
export function withClientFlags(command: Command, who: string): Command {
  const text =
    'client URLs of servers, separated by commas ' +
    `(env: ETCDCTL_ENDPOINTS; default: "${DEFAULT_ENDPOINTS}")`;
  const skip = new Option(
    '--insecure-skip-tls-verify [true|false]',
    'accept any certificate of a server (env: ETCDCTL_INSECURE_SKIP_TLS_VERIFY)',
  );
  return withUserFlags(command.option('--endpoints <urls>', text, checkedEndpoints), who)
    .option('--cacert <file>', 'the CA of the servers, in PEM (env: ETCDCTL_CACERT)')
    .option('--cert <file>', 'the client certificate, in PEM (env: ETCDCTL_CERT)')
    .option('--key <file>', 'the private key of --cert (env: ETCDCTL_KEY)')
    .addOption(skip.preset('true'));
}

/** A flag takes precedence over its environment variable. Throws CommandLineError. */
export function clientSettings(flags: ClientFlags, environment: Environment = process.env): ClientSettings {
  const tls = tlsOf(flags, environment);
  const scheme = tls === null ? 'http' : 'https';
  const given = flags.endpoints ?? variable(environment, 'ENDPOINTS');
  const urls = urlsIn(given ?? DEFAULT_ENDPOINTS, scheme);
  const problem = problemOf(urls);
  if (problem !== undefined) throw new CommandLineError(`Cannot use ETCDCTL_ENDPOINTS: ${problem}.`);
  const endpoints = urls.map((url) => urlOf(endpointOf(url)));
  return { endpoints, areGuessed: given === undefined, scheme, user: userOf(flags, environment), tls };
}

/** As in etcdctl, a name may contain colons if the password is given separately. */
export function userOf(flags: UserFlags, environment: Environment = process.env): User | null {
  const user = flags.user ?? variable(environment, 'USER');
  if (user === undefined) return null;
  const isWholeFlag = flags.user?.includes(':') === true;
  const password = flags.password ?? (isWholeFlag ? undefined : variable(environment, 'PASSWORD'));
  if (password !== undefined) return { name: user, password };
  const [name = '', ...rest] = user.split(':');
  return { name, password: rest.join(':') };
}

function tlsOf(flags: ClientFlags, environment: Environment): ClientTls | null {
  const trustedCaFile = flags.cacert ?? variable(environment, 'CACERT');
  const certFile = flags.cert ?? variable(environment, 'CERT');
  const keyFile = flags.key ?? variable(environment, 'KEY');
  const skip = flags.insecureSkipTlsVerify ?? variable(environment, 'INSECURE_SKIP_TLS_VERIFY') ?? 'false';
  if (!/^(true|t|1|false|f|0)$/i.test(skip))
    throw new CommandLineError(`Cannot use "${skip}" for --insecure-skip-tls-verify. Write true or false.`);
  if ((certFile === undefined) !== (keyFile === undefined))
    throw new CommandLineError('--cert and --key belong together. Give both.');
  const own = certFile === undefined || keyFile === undefined ? null : { certFile, keyFile };
  const skipsVerification = /^[t1]/i.test(skip);
  const isUsed = trustedCaFile !== undefined || own !== null || skipsVerification;
  return isUsed ? { trustedCaFile, own, skipsVerification } : null;
}

/** An empty environment variable counts as unset. */
const variable = (environment: Environment, name: string) => environment[`ETCDCTL_${name}`] || undefined;

function urlsIn(text: string, scheme: string): readonly string[] {
  if (text.trim() === '') return [];
  return text.split(',').map((part) => (part.includes('://') ? part.trim() : `${scheme}://${part.trim()}`));
}

const problemOf = (urls: readonly string[]) => urls.flatMap((url) => urlProblem(url) ?? []).at(0);

function checkedEndpoints(text: string): string {
  const problem = problemOf(urlsIn(text, 'http'));
  if (problem === undefined) return text;
  throw new InvalidArgumentError(`${problem}.`);
}
