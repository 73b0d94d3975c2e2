/**
 * Runs the pods of a manifest as local processes. Each pod has a loopback address, and its mount paths lead
 * to directories. Commands, environments, probes and DNS names all come from the manifest.
 */

import { mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { TestProcess } from '../../setup/test-process.ts';
import { eventually, RETRY_MS } from './eventually.ts';

type Labels = Readonly<Record<string, string>>;
type ProbeName = 'startupProbe' | 'readinessProbe' | 'livenessProbe';

interface Variable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: { secretKeyRef?: { name: string; key: string }; fieldRef?: { fieldPath: string } };
}

interface Container extends Record<ProbeName, { httpGet: { path: string; port: string } }> {
  readonly name: string;
  readonly command: readonly string[];
  readonly env?: readonly Variable[];
  readonly ports: readonly { name: string; containerPort: number }[];
  readonly volumeMounts: readonly { name: string; mountPath: string }[];
}

export interface PodSpec {
  readonly initContainers?: readonly [Container];
  readonly containers: readonly [Container];
  readonly volumes: readonly {
    name: string;
    configMap?: { name: string };
    persistentVolumeClaim?: { claimName: string };
  }[];
}

/** What a process in a container starts with. */
interface Sandbox {
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
  /** Replaces the mount paths, ports and wildcard address in a text. */
  readonly localize: (text: string) => string;
}

export const NAMESPACE = 'sales';

/** Replaces DNS in the processes, so that no name leads anywhere but to a pod. */
const resolver = `
const dns = require('node:dns');
const { lookup } = dns;
dns.lookup = (name, ...rest) => {
  const names = JSON.parse(require('node:fs').readFileSync(__dirname + '/names.json', 'utf8'));
  const addresses = name.startsWith('127.') ? [name] : (names[name] ?? []);
  const address = addresses[Math.floor(Math.random() * addresses.length)];
  if (address !== undefined) return lookup(address, ...rest);
  process.nextTick(rest.at(-1), Object.assign(new Error('ENOTFOUND ' + name), { code: 'ENOTFOUND' }));
};`;

export const selects = (selector: Labels, labels: Labels = {}) =>
  Object.entries(selector).every(([name, value]) => labels[name] === value);

export class LocalPods {
  /** By `secret/key`. */
  readonly secrets = new Map<string, string>();
  /** The variables of the image and of `envFrom`. A container's `env` overrides them. */
  variables: Labels = {};
  readonly #objects;
  readonly #directory: string;
  readonly #files: Labels;
  readonly #firstPort: number;
  readonly #pods = new Map<string, { container: Container; running: TestProcess }>();
  readonly #ready = new Set<string>();

  private constructor(manifest: string, directory: string, files: Labels, firstPort: number) {
    this.#objects = parseAllDocuments(manifest).map((document) => document.toJS());
    this.#directory = directory;
    this.#files = files;
    this.#firstPort = firstPort;
    writeFileSync(join(directory, 'resolver.cjs'), resolver);
    this.#publishNames();
  }

  /** The working directory of the image has `files`, and the `node_modules` of `directory`. */
  static async prepare(manifest: string, directory: string, files: Labels): Promise<LocalPods> {
    return new LocalPods(manifest, directory, files, await freePortRun(3));
  }

  get statefulSet() {
    return this.#objects.find(({ kind }) => kind === 'StatefulSet');
  }

  get names(): readonly string[] {
    const { metadata, spec } = this.statefulSet;
    return Array.from({ length: spec.replicas }, (_, ordinal) => `${metadata.name}-${ordinal}`);
  }

  get #spec(): PodSpec {
    return this.statefulSet.spec.template.spec;
  }

  all(kind: string) {
    return this.#objects.filter((object) => object.kind.toLowerCase() === kind.toLowerCase());
  }

  /** Takes `kind/name`. */
  object(path: string) {
    const [kind = '', name] = path.split('/');
    const found = this.all(kind).find(({ metadata }) => metadata.name === name);
    if (found === undefined) throw new Error(`The manifest has no ${path}.`);
    return found;
  }

  volume(claim: string): string {
    const path = join(this.#directory, 'volumes', claim);
    mkdirSync(path, { recursive: true });
    return path;
  }

  /** The container of the pod that was started last. */
  current(pod: string) {
    const current = this.#pods.get(pod);
    if (current === undefined) throw new Error(`There is no pod ${pod}.`);
    return current;
  }

  /** Resolves once the init container has ended, or has said why it waits. */
  async start(pod: string): Promise<void> {
    const run = (container: Container) => {
      const running = this.run(pod, this.#spec, container);
      this.#pods.set(pod, { container, running });
      return running;
    };
    if (this.#spec.initContainers === undefined) return void run(this.#spec.containers[0]);
    const init = run(this.#spec.initContainers[0]);
    void init.exited.then(({ code }) => code === 0 && run(this.#spec.containers[0]));
    await init.until(() => init.hasEnded || init.output !== '');
  }

  /** Signals only the first process, as the kubelet does, and resolves with its exit code. */
  async stop(pod: string, signal: 'SIGTERM' | 'SIGKILL'): Promise<number | null> {
    const { running } = this.current(pod);
    this.#ready.delete(pod);
    this.#publishNames();
    running.child.kill(signal);
    const { code } = await running.exited;
    await running.end();
    return code;
  }

  async probe(pod: string, name: ProbeName): Promise<boolean> {
    const { ports, [name]: probe } = this.#spec.containers[0];
    const port = this.#firstPort + ports.findIndex((each) => each.name === probe.httpGet.port);
    const url = `http://${this.#addressOf(pod)}:${port}${probe.httpGet.path}`;
    return (await fetch(url, { headers: { connection: 'close' } }).catch(() => undefined))?.ok === true;
  }

  async ready(pod: string): Promise<void> {
    const passes = async (name: ProbeName) => {
      if (await this.probe(pod, name)) return true;
      const { running } = this.current(pod);
      if (running.hasEnded) throw running.failure();
      return false;
    };
    for (const name of ['startupProbe', 'readinessProbe'] as const)
      await eventually(`${pod} passes its ${name}`, () => passes(name), { pollMs: RETRY_MS });
    this.#ready.add(pod);
    this.#publishNames();
  }

  run(pod: string, spec: PodSpec, container: Container, command = container.command): TestProcess {
    const { cwd, env, localize } = this.sandbox(pod, spec, container);
    return new TestProcess(command.map(localize), { cwd, env, detached: true });
  }

  sandbox(pod: string, spec: PodSpec, container: Container): Sandbox {
    const cwd = join(this.#directory, 'containers', pod, container.name);
    const replacements = new Map([['0.0.0.0', this.#addressOf(pod)]]);
    for (const [at, { containerPort }] of this.#spec.containers[0].ports.entries())
      replacements.set(`${containerPort}`, `${this.#firstPort + at}`);
    const files = new Map(Object.entries(this.#files));
    for (const { name, mountPath } of container.volumeMounts) {
      const { configMap, persistentVolumeClaim } = spec.volumes.find((each) => each.name === name) ?? {};
      const claim = persistentVolumeClaim?.claimName ?? `${name}-${pod}`;
      replacements.set(mountPath, configMap ? join(cwd, name) : this.volume(claim));
      const data: Labels = configMap ? this.object(`ConfigMap/${configMap.name}`).data : {};
      for (const [file, text] of Object.entries(data)) files.set(join(name, file), text);
    }
    const pattern = new RegExp(`(?<!\\w)(${[...replacements.keys()].join('|')})\\b`, 'g');
    const localize = (text: string) => text.replace(pattern, (found) => replacements.get(found) ?? found);
    if (mkdirSync(cwd, { recursive: true }) !== undefined) {
      symlinkSync(join(this.#directory, 'node_modules'), join(cwd, 'node_modules'));
      for (const [path, text] of files) {
        mkdirSync(dirname(join(cwd, path)), { recursive: true });
        writeFileSync(join(cwd, path), localize(text));
      }
    }
    const env = {
      PATH: `${this.#directory}:${dirname(process.execPath)}:${process.env.PATH}`,
      NODE_OPTIONS: `--require ${join(this.#directory, 'resolver.cjs')}`,
      HOSTNAME: pod,
      ...Object.fromEntries(Object.entries(this.variables).map(([name, value]) => [name, localize(value)])),
      ...Object.fromEntries((container.env ?? []).map((each) => [each.name, this.#valueOf(each)])),
    };
    return { cwd, env, localize };
  }

  deleteVolume(claim: string): void {
    rmSync(this.volume(claim), { recursive: true });
  }

  #valueOf({ name, value, valueFrom: { secretKeyRef, fieldRef } = {} }: Variable): string {
    if (fieldRef?.fieldPath === 'metadata.namespace') return NAMESPACE;
    const found = value ?? this.secrets.get(`${secretKeyRef?.name}/${secretKeyRef?.key}`);
    if (found === undefined) throw new Error(`The variable ${name} has no value.`);
    return found;
  }

  #addressOf(pod: string): string {
    return `127.0.0.${this.names.indexOf(pod) + 2}`;
  }

  #publishNames(): void {
    const { template, serviceName } = this.statefulSet.spec;
    const names: Record<string, readonly string[]> = {};
    const publish = (name: string, pods: readonly string[]) => {
      for (const each of [name, `${name}.${NAMESPACE}.svc`])
        names[each] = pods.map((pod) => this.#addressOf(pod));
    };
    for (const { metadata, spec } of this.all('Service')) {
      const selected = selects(spec.selector, template.metadata.labels) ? this.names : [];
      const pods = selected.filter((pod) => spec.publishNotReadyAddresses || this.#ready.has(pod));
      publish(metadata.name, pods);
      if (spec.clusterIP === 'None' && metadata.name === serviceName)
        for (const pod of pods) publish(`${pod}.${serviceName}`, [pod]);
    }
    const path = join(this.#directory, 'names.json');
    writeFileSync(`${path}.part`, JSON.stringify(names));
    renameSync(`${path}.part`, path);
  }
}
