/** Builds requests of the key-value store with default values. */

import * as requests from '../../../runtime/store/build-requests.ts';
import { type ByteString, byteString } from '../../../runtime/store/byte-string.ts';
import type { DeleteRangeRequest, PutRequest, RangeRequest } from '../../../runtime/store/requests.ts';

export const keyOf = (text: string): ByteString => byteString(Buffer.from(text, 'latin1'));

export const put = (key: string, value: Uint8Array, more: Partial<PutRequest> = {}): PutRequest => ({
  ...requests.put(keyOf(key), value),
  ...more,
});

export const deleteRange = (key: string, more: Partial<DeleteRangeRequest> = {}): DeleteRangeRequest => ({
  ...requests.deletion(keyOf(key)),
  ...more,
});

export const range = (key: string, more: Partial<RangeRequest> = {}): RangeRequest =>
  requests.range(requests.onlyKey(keyOf(key)), more);
