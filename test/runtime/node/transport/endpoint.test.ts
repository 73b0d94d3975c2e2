/** Different spellings of the same address. */

import { describe, expect, it } from 'vitest';
import { AddressBook } from '../../../../runtime/node/transport/address-book.ts';
import {
  addressIn,
  endpointOf,
  sameEndpoint,
  urlProblem,
} from '../../../../runtime/node/transport/endpoint.ts';
import { n1, n2 } from './messages.ts';

function areSame(one: string, other: string): boolean {
  for (const url of [one, other]) expect(urlProblem(url)).toBeNull();
  return sameEndpoint(endpointOf(one), endpointOf(other));
}

describe('two endpoints', () => {
  it.each([
    ['http://localhost:2380', 'http://LOCALHOST:2380'],
    ['http://localhost:2380', 'HTTP://localhost:2380/'],
    ['http://raft-0.raft.example:2380', 'http://Raft-0.Raft.Example.:2380'],
    ['http://[::1]:2380', 'http://[0:0:0:0:0:0:0:1]:2380'],
    ['http://[2001:DB8::A]:2380', 'http://[2001:db8:0:0::000a]:2380'],
    ['http://[::ffff:10.1.2.3]:2380', 'http://10.1.2.3:2380'],
    ['http://[FE80:0::1%25eth0]:2380', 'http://[fe80::1%eth0]:2380'],
    ['http://my_server:80', 'http://MY_SERVER:80'],
  ])('are the same if only the spelling differs: %s and %s', (one, other) => {
    expect(areSame(one, other)).toBe(true);
  });

  it.each([
    ['http://localhost:2380', 'http://localhost:2381'],
    ['http://a.example:2380', 'http://b.example:2380'],
    ['http://[::1]:2380', 'http://[::2]:2380'],
    ['http://[fe80::1%eth0]:2380', 'http://[fe80::1%eth1]:2380'],
    ['http://10.0.0.1:2380', 'http://10.0.0.10:2380'],
  ])('are different if the host or the port is: %s and %s', (one, other) => {
    expect(areSame(one, other)).toBe(false);
  });
});

describe('the address of a member', () => {
  it.each(['b.example:2380', 'http://b.example:2380', 'http://b.example:2380/', 'b.example:2380/'])(
    'is read from %s',
    (text) => {
      expect(addressIn(text)).toEqual({ host: 'b.example', port: 2380 });
    },
  );

  it('that is only spelled differently is not an address change, and is tried once per round', () => {
    const book = new AddressBook(n1, {
      lastKnown: new Map([[n2, { host: 'b.example', port: 2380 }]]),
      seeds: [],
    });
    book.replaceMembers([{ id: n2, address: 'b.example:2380' }]);
    book.recordAdvertised(n2, 'B.EXAMPLE:2380');

    const moved = book.replaceMembers([{ id: n2, address: 'B.example.:2380/' }]);

    expect([...moved]).toEqual([]);
    expect(book.addressesFor(n2)).toHaveLength(1);
  });
});
