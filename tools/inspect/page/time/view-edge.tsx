/** The upper edge of the timeline. Dragged up, it shows the run in full size; dragged down, the cluster. */

import { Button, setting } from '../button.tsx';
import { CLICK_PIXELS } from '../lanes/gestures.ts';
import { view } from '../view-state.ts';

/** The distance after which the view changes. */
const DRAG_PIXELS = 60;

let startY = 0;

export function ViewEdge({ isStrip }: { readonly isStrip: boolean }) {
  const show = setting(view, isStrip ? 'time' : 'now');
  return (
    <Button
      class="view-edge bare"
      aria-label={isStrip ? 'Show the run in full size' : 'Show the cluster'}
      title={isStrip ? 'Drag up or click: the run in full size (2)' : 'Drag down or click: the cluster (1)'}
      onPointerDown={({ currentTarget, pointerId, clientY }) => {
        startY = clientY;
        currentTarget.setPointerCapture(pointerId);
      }}
      onPointerMove={({ currentTarget, pointerId, clientY }) => {
        if (!currentTarget.hasPointerCapture(pointerId)) return;
        const moved = (isStrip ? Math.min : Math.max)(0, clientY - startY);
        if (Math.abs(moved) > DRAG_PIXELS) show();
        else currentTarget.parentElement?.style.setProperty('translate', `0 ${moved}px`);
      }}
      onLostPointerCapture={({ currentTarget }) =>
        currentTarget.parentElement?.style.removeProperty('translate')
      }
      // A longer drag, in either direction, is not a click. A click from the keyboard has `detail` 0.
      onClick={({ detail, clientY }) =>
        (detail === 0 || Math.abs(clientY - startY) <= CLICK_PIXELS) && show()
      }
      onKeyDown={({ key }) => key === (isStrip ? 'ArrowUp' : 'ArrowDown') && show()}
    />
  );
}
