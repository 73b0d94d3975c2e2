/** Tracks each message from the moment at which it is sent to the moment at which it arrives or is lost. */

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
  readonly #open = new Map<string, Open[]>();

  /**
   * Records a send. `isLost` is true if the receiver is down or cut off: traces do not always record a loss,
   * so it is presumed. If the message arrives after all, `arrived` corrects this.
   */
  sent({ from, to, message, moment }: Sending, isLost = false): void {
    const early = this.#take(from, to, ({ flight, key }) => flight.sentIn === null && key === message.key);
    if (early !== undefined) early.sentIn = moment;
    else
      this.#add({ from, to, message, moment }, { sentIn: moment, endedIn: isLost ? moment : null, isLost });
  }

  /** The arrival may be recorded before the send, because the servers' clocks are skewed. */
  arrived({ from, to, message, moment }: Sending): BriefMessage {
    const flight =
      this.#take(from, to, ({ flight, key }) => flight.sentIn !== null && key === message.key) ??
      this.#add({ from, to, message, moment }, { sentIn: null, endedIn: moment, isLost: false });
    flight.endedIn = moment;
    flight.isLost = false;
    return flight.message;
  }

  /**
   * Records a message between two actors of one process. It counts as sent and received at the same moment,
   * unless its send was recorded earlier.
   */
  passed(sending: Sending): BriefMessage {
    const { from, to, message, moment } = sending;
    if (this.#open.get(linkOf(from, to))?.some(({ key }) => key === message.key) === true)
      return this.arrived(sending);
    const flight = flightOf(sending, { sentIn: moment, endedIn: moment, isLost: false });
    this.#flights.push(flight);
    return flight.message;
  }

  /** Marks the oldest unmatched message of this type on the link as lost. */
  lost(from: string, to: string, type: string, moment: number): void {
    const flight = this.#take(
      from,
      to,
      ({ flight }) => flight.sentIn !== null && flight.message.type === type,
    );
    if (flight === undefined) return;
    flight.endedIn = moment;
    flight.isLost = true;
  }

  /** Marks all messages in flight on broken links as lost. */
  loseAll(isBroken: (from: string, to: string) => boolean, moment: number): void {
    for (const open of this.#open.values())
      for (const { flight } of open) {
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
    for (const [link, open] of this.#open)
      this.#open.set(
        link,
        open.filter(({ flight }) => beginOf(flight) >= moment),
      );
  }

  #add(sending: Sending, times: FlightTimes): Flight {
    const { from, to, message } = sending;
    const flight = flightOf(sending, times);
    this.#flights.push(flight);
    const link = linkOf(from, to);
    const open = this.#open.get(link) ?? [];
    open.push({ flight, key: message.key });
    // Lost messages are never matched. Without a bound, every search would get slower.
    if (open.length > 2 * MAX_OPEN_FLIGHTS) open.splice(0, MAX_OPEN_FLIGHTS);
    this.#open.set(link, open);
    return flight;
  }

  #take(from: string, to: string, fits: (one: Open) => boolean): Flight | undefined {
    const open = this.#open.get(linkOf(from, to));
    const position = open?.findIndex(fits) ?? -1;
    return position === -1 ? undefined : open?.splice(position, 1)[0]?.flight;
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

interface Open {
  readonly flight: Flight;
  readonly key: string;
}

const MAX_OPEN_FLIGHTS = 500;

const linkOf = (from: string, to: string) => `${from} ${to}`;

/** The sort key: the first moment in which the message appeared. */
const beginOf = ({ sentIn, endedIn }: Flight) => Math.min(sentIn ?? Infinity, endedIn ?? Infinity);
