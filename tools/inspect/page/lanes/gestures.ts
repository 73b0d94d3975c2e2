/** Pointer and wheel handling for the lanes: a click selects, and a drag pans or scrubs. */

import { followed, requestOf, toggleFollowed } from '../time/followed-request.ts';
import { panBy, zoom } from '../time/range.ts';
import { chosenActor, goTo, shownMoment, source } from '../view-state.ts';
import { shownDrawing } from './shown-drawing.ts';

/** Shorter movements are clicks. */
export const CLICK_PIXELS = 4;
/** A drag that begins this close to the line of the selected moment moves that line. */
const GRAB_PIXELS = 10;
/** The height of the time axis. A drag that begins on the axis also moves the selected moment. */
const AXIS_PIXELS = 24;
/** A click selects a step of the server whose lane is clicked, if one is this close. */
const NEAR_PIXELS = 14;
const WHEEL_ZOOM = 0.0016;
/** Pixels per line, for browsers that report wheel movement in lines. */
const LINE_PIXELS = 16;

/** The x position of each pressed pointer. */
const pointers = new Map<number, number>();
let start = { x: 0, y: 0 };
let mode: 'click' | 'scrub' | 'pan' | 'none' = 'none';

function pointerPosition({ currentTarget, clientX, clientY }: MouseEvent) {
  const { left, top } = (currentTarget as Element).getBoundingClientRect();
  return { x: clientX - left, y: clientY - top };
}

export const gestures = { onPointerDown, onPointerMove, onPointerUp, onPointerCancel: onPointerUp, onWheel };

function onPointerDown(event: PointerEvent): void {
  if (event.button !== 0 || (event.target as Element).closest('button') !== null) return;
  // The lanes may have been unmounted during an earlier drag, before its pointerup.
  if (event.isPrimary) pointers.clear();
  start = pointerPosition(event);
  pointers.set(event.pointerId, start.x);
  mode = event.isPrimary ? 'click' : 'none';
}

function onPointerMove(event: PointerEvent): void {
  const before = pointers.get(event.pointerId);
  if (before === undefined) return;
  const { x, y } = pointerPosition(event);
  const { frame, layout } = shownDrawing.value;
  pointers.set(event.pointerId, x);
  if (mode === 'click' && Math.hypot(x - start.x, y - start.y) >= CLICK_PIXELS) {
    const isOnLine = Math.abs(start.x - frame.of(shownMoment.value)) < GRAB_PIXELS;
    mode = layout.log === 0 || start.y < AXIS_PIXELS || isOnLine ? 'scrub' : 'pan';
    // Captured only now, because a captured pointer would not click the buttons in the lanes.
    (event.currentTarget as Element).setPointerCapture(event.pointerId);
  }
  if (mode === 'scrub') goTo(frame.momentAt(x));
  if (mode === 'pan') panBy((before - x) / frame.pixelsPerStep);
  const other = [...pointers].find(([id]) => id !== event.pointerId)?.[1];
  if (other === undefined || before === other || x === other) return;
  // Pinch to zoom: the positions under both fingers stay under them.
  zoom(Math.abs((before - other) / (x - other)), frame.positionAt(other));
}

function onPointerUp({ pointerId, type, target }: PointerEvent): void {
  if (pointers.delete(pointerId) && mode === 'click' && type === 'pointerup') choose(target as HTMLElement);
  mode = 'none';
}

function onWheel(event: WheelEvent): void {
  event.preventDefault();
  const factor = event.deltaMode === WheelEvent.DOM_DELTA_LINE ? LINE_PIXELS : 1;
  const { deltaX, deltaY, shiftKey } = event;
  const { frame } = shownDrawing.value;
  const isSideways = shiftKey || Math.abs(deltaX) > Math.abs(deltaY);
  if (isSideways) panBy(((deltaX || deltaY) * factor) / frame.pixelsPerStep);
  else zoom(Math.exp(deltaY * factor * WHEEL_ZOOM), frame.positionAt(pointerPosition(event).x));
}

/** Selects an entry or a note, or else the closest step of the server whose lane is clicked. */
function choose(target: HTMLElement): void {
  const { frame, layout, timeline } = shownDrawing.value;
  const closest = frame.momentAt(start.x);
  const index = Math.floor((start.y - layout.first + 16) / layout.pitch);
  const server = layout.log === 0 ? undefined : layout.servers[index];
  if (server === undefined) {
    chosenActor.value = null;
    return goTo(closest);
  }
  const request = requestOf({ index: Number(target.dataset.index), term: Number(target.dataset.term) });
  if (request !== null && request !== followed.value) toggleFollowed(request);
  const distanceTo = (moment: number) => Math.abs(frame.of(moment) - start.x);
  const [step] = [timeline.lastChangeAt(server, closest), timeline.nextChangeAfter(server, closest) ?? -1]
    .filter((moment) => moment >= 0 && distanceTo(moment) < NEAR_PIXELS)
    .sort((one, other) => distanceTo(one) - distanceTo(other));
  const moment = target.closest<HTMLElement>('[data-moment]')?.dataset.moment ?? step;
  // Normally the selected step determines which server is explained. The clicked server is selected
  // explicitly if no step was hit, or on a live cluster, where the selected step may move on.
  chosenActor.value = moment === undefined || source.value?.kind === 'live' ? server : null;
  goTo(Number(moment ?? closest));
}
