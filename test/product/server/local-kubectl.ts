/** Runs the shell commands of the manual, with a `kubectl` that acts on LocalPods. */

import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Duplex } from 'node:stream';
import { expect } from 'vitest';
import { TestProcess } from '../../setup/test-process.ts';
import { type LocalPods, type PodSpec, selects } from './local-pods.ts';

/** `kubectl` sends its arguments to the test, and runs the reply with the caller's stdin and stdout. */
const PRELUDE = `
set -e
kubectl() { echo "$*" >&3; read -r reply <&3; (eval "$reply"); }
npx() { program=$1; shift; "node_modules/.bin/$program" "$@"; }
`;

const quoted = (word: string) => `'${word.replaceAll("'", "'\\''")}'`;

export class LocalKubectl {
  readonly #pods: LocalPods;
  readonly #directory: string;
  readonly #replicas = new Map<string, number>();
  /** Awaited before a rolling update stops a pod. */
  beforeUpdate: () => Promise<unknown> = async () => undefined;

  constructor(pods: LocalPods, directory: string) {
    this.#pods = pods;
    this.#directory = directory;
  }

  /** Resolves with the output. Rejects with it if a command fails. */
  async shell(script: string): Promise<string> {
    const env = { PATH: `${dirname(process.execPath)}:${process.env.PATH}` };
    const shell = new TestProcess(['sh', '-c', PRELUDE + script], {
      cwd: this.#directory,
      env,
      detached: true,
      stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
    });
    const channel = shell.child.stdio[3] as Duplex;
    for await (const line of createInterface({ input: channel }))
      channel.write(`${(await this.#perform(line)) ?? 'true'}\n`);
    await shell.succeeded();
    return shell.output;
  }

  /** Resolves with a shell command, if the caller has to run one. */
  async #perform(line: string): Promise<unknown> {
    const pods = this.#pods;
    const commands: readonly (readonly [RegExp, (...words: string[]) => unknown])[] = [
      [/^create secret generic (\S+) (.*)$/, (name, flags) => this.#createSecret(name, flags)],
      [/^apply -f kubernetes-library\.yaml$/, () => this.#replace(pods.names, [], false)],
      [/^exec (-i )?(\S+)(?: -c (\S+))? -- (.*)$/, (...words) => this.#exec(...words)],
      [/^wait --for=condition=Ready pod\/(\S+) --timeout=\S+$/, (pod) => pods.ready(pod)],
      [/^set image (.*) \S+$/, (paths) => this.#setImage(paths.split(' '))],
      [/^rollout status (\S+)$/, (path) => void pods.object(path)],
      [/^scale (\S+) --replicas=(\d+)$/, (path, count) => void this.#replicas.set(path, Number(count))],
      [/^create job \S+ --from=(\S+)$/, (path) => this.#runJob(path)],
      [/^delete pvc\/(\S+) pod\/(\S+)$/, (claim, pod) => this.#replace([pod], [claim])],
      [/^delete pvc,pod -l (\S+)=(\S+)$/, (label, value) => this.#deleteAll({ [label]: value })],
    ];
    for (const [pattern, perform] of commands) {
      const words = pattern.exec(line)?.slice(1);
      if (words !== undefined) return await perform(...words.map((word) => word ?? ''));
    }
    throw new Error(`The test does not know: kubectl ${line}`);
  }

  #createSecret(name: string, flags: string): void {
    for (const [, key, file = ''] of flags.matchAll(/--from-file=(\S+)=(\S+)/g))
      this.#pods.secrets.set(`${name}/${key}`, readFileSync(join(this.#directory, file), 'utf8'));
  }

  #exec(...[stdinFlag, target = '', name, command = '']: string[]): string {
    const isDeployment = target.includes('/');
    const owner = isDeployment ? this.#pods.object(target) : this.#pods.statefulSet;
    const spec: PodSpec = owner.spec.template.spec;
    const container = isDeployment ? spec.containers[0] : this.#pods.current(target).container;
    if (isDeployment) expect(this.#replicas.get(target), `the replicas of ${target}`).toBe(1);
    else expect(container.name, `the running container of ${target}`).toBe(name);
    const { cwd, env, localize } = this.#pods.sandbox(target, spec, container);
    const variables = Object.entries(env).map(([variable, value]) => quoted(`${variable}=${value}`));
    const input = stdinFlag === '' ? '</dev/null' : '';
    return `cd ${quoted(cwd)} && env -i ${variables.join(' ')} ${localize(command)} ${input}`;
  }

  async #setImage(paths: readonly string[]): Promise<void> {
    const pods = this.#pods;
    if (!paths.map((path) => pods.object(path)).includes(pods.statefulSet)) return;
    expect(pods.statefulSet.spec.updateStrategy).toEqual({ type: 'RollingUpdate' });
    for (const pod of pods.names.toReversed()) {
      await this.beforeUpdate();
      expect(await pods.stop(pod, 'SIGTERM'), `the exit code of ${pod}`).toBe(0);
      await pods.start(pod);
      await pods.ready(pod);
    }
  }

  /** Unlike kubectl, this waits for the job, and fails with it. */
  async #runJob(path: string): Promise<void> {
    const spec: PodSpec = this.#pods.object(path).spec.jobTemplate.spec.template.spec;
    await this.#pods.run('job', spec, spec.containers[0]).succeeded();
  }

  /** The claims of a StatefulSet have the labels of its selector. */
  #deleteAll(selector: Readonly<Record<string, string>>): Promise<void> {
    const { selector: own, volumeClaimTemplates } = this.#pods.statefulSet.spec;
    const names = selects(selector, own.matchLabels) ? this.#pods.names : [];
    const others = this.#pods.all('PersistentVolumeClaim').map(({ metadata }) => metadata);
    return this.#replace(names, [
      ...names.map((pod) => `${volumeClaimTemplates[0].metadata.name}-${pod}`),
      ...others.filter(({ labels }) => selects(selector, labels)).map(({ name }) => name),
    ]);
  }

  async #replace(names: readonly string[], claims: readonly string[], exist = true): Promise<void> {
    if (exist) await Promise.all(names.map((pod) => this.#pods.stop(pod, 'SIGKILL')));
    for (const claim of claims) this.#pods.deleteVolume(claim);
    await Promise.all(names.map((pod) => this.#pods.start(pod)));
  }
}
