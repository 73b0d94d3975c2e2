import { onTestFinished, vi } from 'vitest';
import { AddressBook } from '../../../../runtime/node/transport/address-book.ts';
import { freePortRun } from '../../../../runtime/server/command-line/start/cluster-ports.ts';

/**
 * Free ports. The addresses in the logs are never dialed, because other programs may listen there. `books`
 * has the class of each build that runs in this process.
 */
export async function peersNamed(
  names: readonly string[],
  books = [AddressBook],
): Promise<Record<string, string>> {
  const first = await freePortRun(names.length);
  for (const { prototype } of books) {
    const addresses = vi
      .spyOn(prototype, 'addressesFor')
      .mockImplementation((id) => [{ host: '127.0.0.1', port: first + names.indexOf(id), isGuess: false }]);
    onTestFinished(() => addresses.mockRestore());
  }
  return Object.fromEntries(names.map((name, at) => [name, `127.0.0.1:${first + at}`]));
}
