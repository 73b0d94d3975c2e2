/** The inspector follows servers whose clients put large values. */

import { expect, it } from 'vitest';
import { put } from '../../../tools/inspect/controls/server-requests.ts';
import { connectToTrace } from '../../../tools/inspect/serve/trace-connection.ts';
import { watchedNode } from './watched-server.ts';

it('passes only the beginning of a large value to the page', async () => {
  const { url: endpoint } = await watchedNode();
  const ending = new AbortController();
  const { batches } = await connectToTrace({ endpoint }, ending.signal);

  for (const value of ['large'.repeat(140_000), 'small']) await put({ name: 'n1', endpoint }, 'k', value);

  const values: string[] = [];
  for await (const batch of batches) {
    for (const [, base64 = ''] of JSON.stringify(batch).matchAll(/"base64":"([^"]*)"/g))
      values.push(atob(base64));
    if (values.some((value) => value.includes('small'))) break;
  }
  ending.abort();
  const large = values.filter((value) => value.includes('large'));
  expect(large.map(({ length }) => length)).toEqual([12_000]);
});
