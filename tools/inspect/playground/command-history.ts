/** The commands and narration of a playground, in order. */

interface Story {
  readonly kind: 'story';
  readonly text: string;
  readonly atMs: number;
}

interface PerformedCommand {
  readonly kind: 'command';
  readonly text: string;
  /** What the command caused, as the lines of a scenario transcript. */
  readonly trace: readonly string[];
  /** The time at its start. */
  readonly atMs: number;
  /** False for events that the playground ran by itself. */
  readonly isManual: boolean;
  /** True if the command failed after servers had already taken steps for it. */
  readonly failed: boolean;
}

/** A command of the user, after `count` events that the playground ran by itself. Null: the run ends here. */
interface Input {
  readonly count: number;
  readonly atMs: number;
  readonly command: string | null;
}

/** Parses '17@120 crash n1'. Returns an empty list for any other string. */
export function readInput(text: string): readonly Input[] {
  const [, count, atMs, command = null] = /^(\d+)@(\d+)(?: (.*))?$/s.exec(text) ?? [];
  return count === undefined ? [] : [{ count: Number(count), atMs: Number(atMs), command }];
}

export class History {
  readonly #events: (Story | PerformedCommand)[] = [];

  get commands(): readonly string[] {
    return this.#events.flatMap((one) => (one.kind === 'command' ? [one.text] : []));
  }

  add(one: Story | PerformedCommand): void {
    this.#events.push(one);
  }

  /** The user's commands, encoded for `readInput`. The last element has the time at which the run ends. */
  inputs(endMs: number): readonly string[] {
    const inputs: string[] = [];
    let count = 0;
    for (const one of this.#events) {
      if (one.kind === 'story') continue;
      if (one.isManual) inputs.push(`${count}@${one.atMs} ${one.text}`);
      count = one.isManual ? 0 : count + 1;
    }
    return [...inputs, `${count}@${endMs}`];
  }

  /**
   * The history up to and including the `count`th command. `expect` commands are not counted, because callers
   * count commands on the timeline, where an `expect` does not appear.
   */
  first(count: number): readonly (Story | PerformedCommand)[] {
    let commands = 0;
    let end = 0;
    for (const [position, { kind, text }] of this.#events.entries()) {
      if (commands === count) break;
      if (kind === 'story' || text.startsWith('expect ')) continue;
      commands += 1;
      end = position + 1;
    }
    return this.#events.slice(0, end);
  }

  /** The text of a scenario file, with a blank line before each story. */
  script(): string {
    const lines = this.#events.flatMap((one, position) => {
      if (one.kind === 'command') return [one.text, ...one.trace.map((line) => `    ${line}`)];
      const story = one.text.split('\n').map((line) => `# ${line}`);
      return position === 0 ? story : ['', ...story];
    });
    return `${lines.join('\n')}\n`;
  }
}
