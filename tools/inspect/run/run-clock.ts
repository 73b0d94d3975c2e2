/** The time of each moment. It is monotonic even if the servers' clocks are skewed. */

export class RunClock {
  #times: number[] = [];
  #first = 0;

  add(timeMs: number): void {
    this.#times.push(Math.max(timeMs, this.#times.at(-1) ?? timeMs));
  }

  /** The time of the nearest stored moment; 0 if there is none. */
  timeAt(moment: number): number {
    const position = Math.max(0, Math.min(moment - this.#first, this.#times.length - 1));
    return this.#times[position] ?? 0;
  }

  forgetBefore(moment: number): void {
    this.#times = this.#times.slice(moment - this.#first);
    this.#first = moment;
  }
}
