/** Tracks each message from the moment at which it is sent to the moment at which it arrives or is lost. */

import { getOrInsert } from '../../lib/cache.ts';
import { MessageMatcher } from '../../trace/message-matcher.ts';
import type { BriefMessage, EntryRange, SentMessage } from './brief-message.ts';
import { firstFrom } from './sorted.ts';

export interface Flight {
  readonly from: string;
  readonly to: string;
  readonly message: BriefMessage;
  /** Null if the message carries no log entries. */
  readonly entries: EntryRange | null;
  /** The moment at which the message was sent. Null if the trace does not contain the send. */
  sentIn: number | null;
  /** The moment at which the message arrived or was lost. Null while it is in flight. */
  endedIn: number | null;
  isLost: boolean;
}

/** A message that has not arrived after so many moments is no longer drawn. */
export const MAX_FLIGHT_MOMENTS = 2_000;

export class Flights {
  /** In the order in which they first appeared. */
  #flights: Flight[] = [];
  /** By link: the messages whose send or arrival has not been seen yet. */
  readonly #matchers = new Map<string, MessageMatcher<Flight>>();

  /**
   * Records a send. `isLost` is true if the receiver is down or cut off: traces do not always record a loss,
   * so it is presumed. If the message arrives after all, `arrived` corrects this.
   */
  sent(sending: Sending, isLost = false): void {
    const { from, to, message, moment } = sending;
    const flight = flightOf(sending, { sentIn: moment, endedIn: isLost ? moment : null, isLost });
    const early = this.#matcherOf(from, to).match('send', message.key, flight);
    if (early === undefined) this.#flights.push(flight);
    else early.sentIn = moment;
  }

  /** The arrival may be recorded before the send, because the servers' clocks are skewed. */
  arrived(sending: Sending): BriefMessage {
    return this.#arrive(sending, null);
  }

  /**
   * Records a message between two actors of one process. It counts as sent and received at the same moment,
   * unless its send was recorded earlier.
   */
  passed(sending: Sending): BriefMessage {
    return this.#arrive(sending, sending.moment);
  }

  /** Marks the oldest unmatched message of this type on the link as lost. */
  lost(from: string, to: string, type: string, moment: number): void {
    const flight = this.#matcherOf(from, to).matchOldestSend(({ message }) => message.type === type);
    if (flight === undefined) return;
    flight.endedIn = moment;
    flight.isLost = true;
  }

  /** Marks all messages in flight on broken links as lost. */
  loseAll(isBroken: (from: string, to: string) => boolean, moment: number): void {
    for (const { unmatched } of this.#matchers.values())
      for (const flight of unmatched) {
        if (flight.endedIn !== null || !isBroken(flight.from, flight.to)) continue;
        flight.endedIn = moment;
        flight.isLost = true;
      }
  }

  /** The messages that were in flight at any time from `first` to `last`. */
  seenBetween(first: number, last: number): readonly Flight[] {
    const found: Flight[] = [];
    for (
      let position = firstFrom(this.#flights, first - MAX_FLIGHT_MOMENTS, beginOf);
      position < this.#flights.length;
      position += 1
    ) {
      const flight = this.#flights[position] as Flight;
      if (beginOf(flight) > last) break;
      if ((flight.endedIn ?? Number.POSITIVE_INFINITY) >= first) found.push(flight);
    }
    return found;
  }

  forgetBefore(moment: number): void {
    this.#flights = this.#flights.slice(firstFrom(this.#flights, moment, beginOf));
    for (const [link, matcher] of this.#matchers) {
      matcher.forget((flight) => beginOf(flight) < moment);
      // A program may spawn any number of actors.
      if (matcher.unmatched.length === 0) this.#matchers.delete(link);
    }
  }

  /** `sentIn` applies if no send was recorded. If it is null, the arrival waits for the send. */
  #arrive(sending: Sending, sentIn: number | null): BriefMessage {
    const { from, to, message, moment } = sending;
    const unsent = flightOf(sending, { sentIn, endedIn: moment, isLost: false });
    const early = sentIn === null ? unsent : undefined;
    const flight = this.#matcherOf(from, to).match('arrival', message.key, early) ?? unsent;
    if (flight === unsent) this.#flights.push(flight);
    flight.endedIn = moment;
    flight.isLost = false;
    return flight.message;
  }

  #matcherOf(from: string, to: string): MessageMatcher<Flight> {
    return getOrInsert(this.#matchers, `${from} ${to}`, () => new MessageMatcher());
  }
}

interface Sending {
  readonly from: string;
  readonly to: string;
  readonly message: SentMessage;
  readonly moment: number;
}

type FlightTimes = Pick<Flight, 'sentIn' | 'endedIn' | 'isLost'>;

const flightOf = ({ from, to, message }: Sending, { sentIn, endedIn, isLost }: FlightTimes): Flight => ({
  from,
  to,
  message: message.brief,
  entries: message.entries,
  sentIn,
  endedIn,
  isLost,
});

/** The sort key: the first moment in which the message appeared. */
const beginOf = ({ sentIn, endedIn }: Flight) => Math.min(sentIn ?? Infinity, endedIn ?? Infinity);
