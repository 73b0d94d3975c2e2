/** The state machine of the application and the store for locks and maps share one log and one snapshot. */

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { keysWith } from '../../../runtime/calls/store-keys.ts';
import { forMachine, forStore, prefix } from '../../../runtime/calls/store-prefix.ts';
import { NodeMachine } from '../../../runtime/member/node-machine.ts';
import { VirtualClock } from '../../../runtime/raft/clock/virtual-clock.ts';
import { encodeVersion } from '../../../runtime/raft/machine-version.ts';
import { encodeCommand } from '../../../runtime/raft/sessions/envelope.ts';
import { isSlicedWork, type StateMachine } from '../../../runtime/raft/state-machine.ts';
import { put, range } from '../../../runtime/store/build-requests.ts';
import { encodeRequest } from '../../../runtime/store/request-encoding.ts';
import { anyCuts, cutAt, wholeOf, writeAll } from '../contracts/snapshot-pieces.ts';
import { describeStateMachine } from '../contracts/state-machine.contract.ts';
import { bytesOf } from '../raft/node-cluster.ts';

/** Its state, its responses and its snapshot are the last command. */
class Echo implements StateMachine {
  last: Uint8Array = new Uint8Array(0);

  apply(command: Uint8Array): Uint8Array {
    this.last = command.slice();
    return this.last;
  }

  query(): Uint8Array {
    return this.last;
  }

  snapshot() {
    let rest: Uint8Array | null = this.last;
    const next = () => {
      const piece = rest;
      rest = null;
      return piece;
    };
    return { next, close: () => {} };
  }

  restore() {
    const pieces: Uint8Array[] = [];
    const finish = () => {
      this.last = Uint8Array.from(pieces.flatMap((piece) => [...piece]));
    };
    return { write: (piece: Uint8Array) => void pieces.push(piece.slice()), finish, abandon: () => {} };
  }
}

type WithSnapshots = Required<Pick<StateMachine, 'snapshot' | 'restore'>> & NodeMachine;

const create = () => new NodeMachine(new Echo(), new VirtualClock(), 3) as WithSnapshots;

const setA = forStore(
  encodeCommand({
    kind: 'plain',
    payload: encodeRequest(put(keysWith('map/1/a/').key, bytesOf('1'))),
  }),
);
const readAll = forStore(encodeRequest(range(keysWith('map/'))));

it('reads many keys of the store in slices, also beside a state machine without slices', () => {
  const machine = create();
  const set = (name: string) =>
    machine.apply(
      forStore(
        encodeCommand({
          kind: 'plain',
          payload: encodeRequest(put(keysWith(`map/${name}/`).key, bytesOf('1'))),
        }),
      ),
    );
  for (let number = 0; number < 2000; number += 1) set(String(number));

  const begun = machine.queryInSlices(readAll);
  let answer = isSlicedWork(begun) ? null : begun;
  let slices = 0;
  for (; isSlicedWork(begun) && answer === null; slices += 1) answer = begun.next();

  expect(slices).toBeGreaterThan(1);
  expect(answer).toEqual(machine.query(readAll));
});

/** Commands of the application, some of which look like commands for the store. */
const ownCommand = fc
  .tuple(fc.constantFrom(new Uint8Array(0), prefix(), setA), fc.uint8Array({ minLength: 1, maxLength: 20 }))
  .map(([start, rest]) => Uint8Array.of(...start, ...rest));

function isStoreUsed(machine: NodeMachine): boolean {
  let isUsed = false;
  machine.whenStoreIsUsed(() => {
    isUsed = true;
  });
  return isUsed;
}

describeStateMachine('NodeMachine', {
  create,
  command: ownCommand.map(forMachine),
  wholeState: bytesOf('all'),
});

describe('the state machine of the application', () => {
  it('gets its commands unchanged, also if they look like commands for the store', () => {
    fc.assert(
      fc.property(ownCommand, (command) => {
        const machine = create();

        expect(machine.apply(forMachine(command))).toEqual(command);
        expect(isStoreUsed(machine)).toBe(false);
      }),
    );
  });

  it('has its own snapshot while the store is not used, as in earlier versions', () => {
    const machine = create();
    machine.apply(bytesOf('state'));

    expect(wholeOf(machine.snapshot())).toEqual(bytesOf('state'));
  });
});

describe('a snapshot', () => {
  it('restores both, however it is cut', () => {
    const all = fc.tuple(fc.boolean(), fc.constantFrom(1, 3), ownCommand, anyCuts);
    fc.assert(
      fc.property(all, ([storeIsUsed, version, command, cuts]) => {
        const [machine, restored] = [create(), create()];
        machine.apply(forMachine(command));
        if (storeIsUsed) machine.apply(setA);
        machine.applyVersion(encodeVersion(version));

        writeAll(restored.restore(), cutAt(wholeOf(machine.snapshot()), cuts));

        expect(restored.query(bytesOf('all'))).toEqual(command);
        expect(restored.query(readAll)).toEqual(machine.query(readAll));
        expect(isStoreUsed(restored)).toBe(storeIsUsed);
        expect(restored.version).toBe(version);
        expect(wholeOf(restored.snapshot())).toEqual(wholeOf(machine.snapshot()));
      }),
    );
  });

  it('is rejected if it ends within the store', () => {
    const machine = create();
    machine.apply(setA);
    const whole = wholeOf(machine.snapshot());
    const sink = create().restore();

    sink.write(whole.subarray(0, whole.length - 10));

    expect(() => sink.finish()).toThrow('the end of the store for locks and maps');
  });
});
