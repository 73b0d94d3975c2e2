import { describe, expect, test } from 'vitest';
import type { ReconfigurationRequested } from '../../../spec/events.ts';
import type { NodeId } from '../../../spec/vocabulary.ts';
import { reconfiguration } from './events.ts';
import { members } from './members.ts';
import { safety } from './safety-tag.ts';
import type { ServerUnderTest } from './server-fixture.ts';
import { everywhere, settled } from './settled-leader.ts';

const version = Uint8Array.of(2);
const raise = (...names: string[]): ReconfigurationRequested => {
  const supporters = names as NodeId[];
  return { type: 'ReconfigurationRequested', token: 7, changes: [], version, supporters };
};
const answers = ({ last }: ServerUnderTest) => last.answers;
/** Safety does not depend on the reason, so a test without the tag checks it. */
const refusal = [{ outcome: 'refused', token: 7, count: 1 }];

describe('a new version of the state machine', () => {
  test('is appended with the present members, and answered when it is applied (§6)', safety, () => {
    const leading = settled().step(raise('n1', 'n2', 'n3'));
    const [entry] = leading.last.savedEntries;

    everywhere(leading, 'n2');

    expect(entry).toMatchObject({ kind: 'configuration', configuration: members('n1 n2 n3') });
    expect(entry?.command).toEqual(version);
    expect(leading.server.uncommittedBytes).toBe(0);
    expect(answers(leading)).toEqual([{ outcome: 'done', token: 7, count: 1, index: 3 }]);
  });

  test('is refused if a member does not support it, even a learner (§6)', safety, () => {
    const leading = settled(members('n1 n2 n3 + n4'));

    expect(answers(leading.step(raise('n1', 'n2', 'n4')))).toEqual(refusal);
    expect(answers(leading.step(raise('n1', 'n2', 'n3')))).toEqual(refusal);
    expect(answers(leading.step(raise('n1', 'n2', 'n3', 'n4')))).toEqual([]);
  });

  test('waits for a change of members, and no server joins before it is committed (§6)', safety, () => {
    const joining = settled().step(reconfiguration(1, 'addLearner n4'));
    const raising = settled().step(raise('n1', 'n2', 'n3'));

    expect(answers(joining.step(raise('n1', 'n2', 'n3', 'n4')))).toEqual(refusal);
    expect(answers(raising.step(reconfiguration(7, 'addLearner n4')))).toEqual(refusal);
  });

  test('is refused with the reason and the name of the leader (§6, §8)', () => {
    const refusedAs = (reason: string) => [{ reason, leaderId: 'n1' }];
    const leading = settled(members('n1 n2 n3 + n4'));
    const joining = settled().step(reconfiguration(1, 'addLearner n4'));
    const raising = settled().step(raise('n1', 'n2', 'n3'));

    expect(answers(leading.step(raise('n1', 'n2', 'n4')))).toEqual(refusedAs('impossibleChange'));
    expect(answers(leading.step(raise('n1', 'n2', 'n3')))).toEqual(refusedAs('impossibleChange'));
    expect(answers(joining.step(raise('n1', 'n2', 'n3', 'n4')))).toEqual(refusedAs('changeUnderWay'));
    expect(answers(raising.step(reconfiguration(7, 'addLearner n4')))).toEqual(refusedAs('changeUnderWay'));
  });
});
