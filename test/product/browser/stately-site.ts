/** Stands in for stately.ai, which no test may reach. */

import type { Page } from 'playwright-core';
import { StatelyModel } from '../../tools/inspect/stately-model.ts';

/** Behaves like `createBrowserReceiver` of @statelyai/inspect. */
const RECEIVER = `<script>
addEventListener('message', ({ data }) => receive(data));
parent.postMessage({ type: '@statelyai.connected' }, '*');
</script>`;

/** Returns a model that gets all messages that the page sends to Stately's inspector. */
export async function mockStately(page: Page): Promise<StatelyModel> {
  const model = new StatelyModel();
  await page.exposeFunction('receive', (message: { readonly type: string }) => model.take(message));
  await page.route('https://stately.ai/**', (route) =>
    route.fulfill({ contentType: 'text/html', body: RECEIVER }),
  );
  return model;
}
