/** Formats times and durations for the Health view. */

const SECOND = 1000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

/** '42 s', '8 min 24 s', '2 h 5 min', '5 days'. */
export function duration(ms: number): string {
  const seconds = Math.round(ms / SECOND);
  if (ms < MINUTE) return `${seconds} s`;
  if (ms < HOUR)
    return seconds % 60 === 0 ? `${seconds / 60} min` : `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
  if (ms >= 2 * DAY) return `${Math.floor(ms / DAY)} days`;
  const minutes = Math.floor(ms / MINUTE);
  return `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

/** '490 ms', '1.3 s'. */
export function shortTime(ms: number): string {
  if (ms >= 1000) return `${(ms / 1000).toFixed(1)} s`;
  return `${ms < 10 ? Math.round(ms * 10) / 10 : Math.round(ms)} ms`;
}

/** '14:07:12'. */
export function clockTime(timeMs: number): string {
  return new Date(timeMs).toLocaleTimeString('en-GB');
}

/** 'Saturday 26 December, 14:30'. */
export function dateAndTime(timeMs: number): string {
  const date = new Date(timeMs);
  const day = date.toLocaleDateString('en-GB', { weekday: 'long', day: 'numeric', month: 'long' });
  return `${day}, ${date.toLocaleTimeString('en-GB', { hour: '2-digit', minute: '2-digit' })}`;
}
