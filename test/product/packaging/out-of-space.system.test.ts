/** One class catches every error of a full disk or a reached quota. */

import { expect, it } from 'vitest';
import {
  DiskFullError,
  NoRoomError,
  NoSpaceError,
  OutOfSpaceError,
  RaftError,
  StoreFullError,
} from '../../../runtime/entry-points/node.ts';
import { errorToSend, failureToSend, receivedError } from '../../../runtime/node/base/sent-errors.ts';

it.each([
  ['NoRoomError', new NoRoomError(), 'refused'],
  ['NoSpaceError', new NoSpaceError('h1'), 'refused'],
  ['StoreFullError', new StoreFullError(), 'refused'],
  ['DiskFullError', new DiskFullError('data', 'entries', 'ENOSPC'), undefined],
])('%s is an OutOfSpaceError, also in another thread and at a client', (name, error, outcome) => {
  const copies = [errorToSend(error), failureToSend(error)].map((sent) =>
    receivedError(structuredClone(sent)),
  );

  for (const each of [error, ...copies]) {
    expect(each).toBeInstanceOf(error.constructor);
    expect(each).toBeInstanceOf(OutOfSpaceError);
    expect(each).toBeInstanceOf(RaftError);
    expect(each).toMatchObject({ name, outcome });
  }
});
