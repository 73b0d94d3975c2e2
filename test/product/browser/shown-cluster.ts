/** A cluster as `raftchart start` starts it, for all tests of a file, and pages that show it. */

import type { Browser, Page } from 'playwright-core';
import { type AtEnd, newDirectory } from '../../setup/new-directory.ts';
import { RaftchartProcess } from '../command-line/raftchart-process.ts';
import { eventually } from './eventually.ts';
import { leavePage, type OpenedPage, openPage, sharedBrowser } from './opened-page.ts';

/** With the default timers, a busy machine produces steps faster than the page can draw them. */
export const RARE_HEARTBEATS = ['--election-timeout', '2000', '--heartbeat-interval', '400'];

export interface ShownPage {
  readonly page: Page;
  readonly errors: readonly string[];
  /** The leader when the page opens. It is selected. */
  readonly leader: string;
  readonly term: number;
}

/** NaN while the page does not know the term. */
export async function termOf(page: Page, id: string): Promise<number> {
  const label = await page.getAttribute(`[data-server=${id}]`, 'aria-label');
  return Number(/, term (\d+)/.exec(label ?? '')?.[1]);
}

export class ShownCluster {
  readonly #browser: Browser;
  readonly #process: RaftchartProcess;
  readonly #endings: readonly Parameters<AtEnd>[0][];

  private constructor(browser: Browser, flags: readonly string[]) {
    const endings: Parameters<AtEnd>[0][] = [];
    const atEnd: AtEnd = (end) => void endings.push(end);
    const words = ['start', '--base-port', '0', '--data-dir', newDirectory(atEnd), '--json', ...flags];
    this.#browser = browser;
    this.#process = new RaftchartProcess(words, {}, atEnd);
    this.#endings = endings;
  }

  static async start(...flags: readonly string[]): Promise<ShownCluster> {
    return new ShownCluster(await sharedBrowser(), flags);
  }

  /** Resolves when the page shows all three servers, one of which leads. */
  async open(): Promise<ShownPage> {
    const { page, errors } = await openPage(this.#browser, `${await this.#address()}#view=now`);
    // Servers appear one after the other.
    await eventually(() => page.locator('[data-server]').count()).toBe(3);
    await eventually(() => page.locator('[data-role=leader]').count()).toBe(1);
    const leader = String(await page.getAttribute('[data-role=leader]', 'data-server'));
    await page.click(`[data-server=${leader}]`);
    return { page, errors, leader, term: await termOf(page, leader) };
  }

  /** The first view that a user sees: Health, unless `--view` names another. */
  async openFirstView(): Promise<OpenedPage> {
    return openPage(this.#browser, await this.#address());
  }

  async #address(): Promise<string> {
    const ofInspector = () => this.#process.events.find(({ event }) => event === 'inspector');
    return String(await this.#process.until(() => ofInspector()?.url));
  }

  /** The pids of all processes that were started for a server. The last one is running. */
  pidsOf(name: string): readonly number[] {
    const starts = this.#process.events.filter((said) => said.event === 'node' && said.name === name);
    return starts.map(({ pid }) => Number(pid));
  }

  /** Kills the process. It is restarted automatically. */
  kill(name: string): void {
    process.kill(this.pidsOf(name).at(-1) as number, 'SIGKILL');
  }

  /** Kills the process, and waits for the next one. */
  async replaceProcess(name: string): Promise<void> {
    const before = this.pidsOf(name).length;
    this.kill(name);
    await this.#process.until(() => this.pidsOf(name).length > before);
  }

  get endpoint(): string {
    return String(this.#process.events.find(({ event }) => event === 'node')?.endpoint);
  }

  endpointOf(name: string): string {
    return String(this.#process.events.find((said) => said.event === 'node' && said.name === name)?.endpoint);
  }

  async end(): Promise<void> {
    await leavePage(this.#browser);
    for (const end of this.#endings.toReversed()) await end();
  }
}
