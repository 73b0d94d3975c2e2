import { expect, it } from 'vitest';
import { judge } from '../../../../tools/judge/judge.ts';
import { UNKNOWN, type Unknown } from '../../../../tools/judge/operation.ts';
import { type AccountCall, accountModel } from '../../../../tools/verification/torture/auth/account-model.ts';

type Step = readonly [op: AccountCall['op'], password: string, output: boolean | Unknown];

const permitted: readonly Step[] = [
  ['addUser', 'old', true],
  ['grantRole', '', true],
  ['grantPermission', '', true],
];

/** The calls are sequential. */
function verdictOf(steps: readonly Step[]) {
  const history = [...permitted, ...steps].map(([op, password, output], at) => {
    return { client: 'n1', input: { op, user: 'ann', password }, output, call: at, return: at + 0.5 };
  });
  return judge(history, accountModel).verdict;
}

it.each<[string, Step, Step]>([
  ['accepts a replaced password', ['changePassword', 'new', true], ['authenticate', 'old', true]],
  ['refuses a new password', ['changePassword', 'new', true], ['authenticate', 'new', false]],
  ['accepts the token of a replaced password', ['changePassword', 'new', true], ['getUser', 'old', true]],
  ['accepts the token of a deleted user', ['deleteUser', '', true], ['get', 'old', true]],
  ['ignores a revoked role', ['revokeRole', '', true], ['put', 'old', true]],
  ['ignores a revoked permission', ['revokePermission', '', true], ['watch', 'old', true]],
  ['denies a granted permission', ['grantPermission', '', true], ['get', 'old', false]],
])(
  'a history is illegal if a server %s, and legal with the other response',
  (_, change, [op, password, output]) => {
    expect(verdictOf([change, [op, password, output]])).toBe('illegal');
    expect(verdictOf([change, [op, password, !output]])).toBe('ok');
  },
);

it('a change with an unknown outcome may take effect later, but cannot be undone', () => {
  const late: Step[] = [
    ['changePassword', 'new', UNKNOWN],
    ['get', 'old', true],
    ['get', 'old', false],
  ];

  expect(verdictOf(late)).toBe('ok');
  expect(verdictOf([...late, ['get', 'old', true]])).toBe('illegal');
});
