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

it('begins with only as many entries as fit into 4 MiB', async () => {
  const { url: endpoint } = await watchedNode();
  for (const key of ['a', 'b', 'c']) await put({ name: 'n1', endpoint }, key, 'large'.repeat(280_000));
  const ending = new AbortController();

  const { batches } = await connectToTrace({ endpoint }, ending.signal);

  const { value: lines } = await batches[Symbol.asyncIterator]().next();
  ending.abort();
  expect(JSON.stringify(lines).match(/"base64":"[^"]{16000}"/g)).toHaveLength(2);
});
