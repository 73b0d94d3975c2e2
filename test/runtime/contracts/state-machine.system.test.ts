import { STORE_VERSION } from '../../../runtime/store/command-version.ts';
import { encodeRequest } from '../../../runtime/store/request-encoding.ts';
import { machineAt } from '../../../tools/verification/fuzz/key-value-requests.ts';
import { key, range } from '../store/kv-driver.ts';
import { anyCommand } from '../store/random-requests.ts';
import { describeSnapshotting } from './snapshotting.contract.ts';
import { describeStateMachine } from './state-machine.contract.ts';

const command = anyCommand.map(encodeRequest);

describeStateMachine('KeyValueMachine', {
  create: () => machineAt(STORE_VERSION),
  command,
  wholeState: encodeRequest(range('\0', { rangeEnd: key('\0') })),
});

const freeingLater = {
  create: () => machineAt(STORE_VERSION, { later: () => undefined }),
  command,
  wholeState: encodeRequest({ kind: 'hash', revision: 0, from: key(''), seed: 0 }),
};

describeStateMachine('KeyValueMachine that frees later', freeingLater);
describeSnapshotting('KeyValueMachine that frees later', freeingLater);
describeSnapshotting('KeyValueMachine', { ...freeingLater, create: () => machineAt(STORE_VERSION) });
