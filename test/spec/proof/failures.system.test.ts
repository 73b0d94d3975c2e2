import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { stepsOf } from '../../../tools/verification/prove/obligations.ts';
import { firstFailure } from '../../../tools/verification/prove/prove.ts';
import { openSolver } from '../../../tools/verification/prove/solver.ts';
import { type Texts, Theory } from '../../../tools/verification/prove/theory.ts';
import { edited, root, runProve, texts } from './proof-texts.ts';

const solver = await openSolver(500_000);

describe('the translator refuses, with file and line,', () => {
  const expectRefusal = (files: Texts, problem: string) =>
    expect(() => stepsOf(new Theory(files))).toThrow(new RegExp(`^spec/proof/\\w+\\.ts:\\d+: .*${problem}`));

  test.each([
    ['const a = true, b = false;', 'one name'],
    ['let a = true;', '`const`'],
    ['const [a] = log(n);', 'plain name'],
    ['const f = (a = true) => a;', 'plain name'],
    ['const f = (...a) => true;', 'plain name'],
    ['const f = (a?: Server) => true;', 'plain name'],
    ['const f = async () => false;', 'plain arrow'],
    ['const zero = term(n);', 'already in use'],
    ['const a = servers.some((n) => leads(n));', 'already in use'],
    ['const f = () => f(); f();', 'not declared'],
    ['const a = leads();', '1 arguments'],
    ['const a = inLine(empty, empty, empty);', '2 arguments'],
    ['const a = servers.some((m, at) => true);', '2 arguments'],
    ['const a = leads(...n);', 'SpreadElement'],
    ['const a = leads?.(n);', 'ChainExpression'],
    ['const a = n as Term;', 'TSAsExpression'],
    ['const a = term(n) > 0;', 'Literal'],
    ['const a = term(n) + zero;', 'no operator'],
    ['const a = term(n) || zero;', 'no operator'],
    ['const a = log(n) < empty;', 'no operator'],
    ['const a = vote(n) === n;', 'sort Name, not Server'],
    ['const a = !term(n);', 'sort Bool'],
    ['const a = leads.set(n, true);', 'in an expression'],
    ['term.set(n, empty);', 'sort Term'],
    ['leads[set](n, true);', 'plain name'],
    ['leads.call(n, true);', '`set`'],
    ['return;', 'ReturnStatement'],
    ["if (leads(n)) need('a', false);", 'IfStatement'],
    ["need('a', leads);", 'Expected a value'],
    ["leads.set(n, true); need('a', true);", 'before the first write'],
    ['servers.forEach((m) => leads.set(m, !leads(n)));', 'loop that writes'],
    [
      'const f = () => leads(n); servers.forEach((m) => { if (f()) leads.set(m, false); });',
      'loop that writes',
    ],
    ['entries.forEach((e) => log.set(n, e));', 'must be a key'],
    ['servers.forEach((m) => { leads.reset(m); log.reset(m); });', 'one argument or statement'],
    ['servers.forEach((m) => { if (true) leads.reset(m); else log.reset(m); });', 'IfStatement'],
    ['const = ;', 'Unexpected'],
  ])('the statement %s', (code, problem) => {
    expectRefusal(edited('model', 'stepDown(n: Server) {', `$& ${code}`), problem);
  });

  test.each([
    ['model', 'stepDown(', 'campaign(', 'already in use'],
    ['model', 'stepDown(', '...axioms, stepDown(', 'named function'],
    ['model', 'stepDown(', '[zero](', 'named function'],
    ['model', 'stepDown(', '*stepDown(', 'plain arrow'],
    ['model', 'stepDown(n: Server', 'stepDown(n: number', 'State a sort'],
    ['model', 'stepDown(', 'stepDown(this: Server, ', 'plain name'],
    ['model', 'oldVoters,', 'voters as oldVoters,', 'as it is'],
    ['model', /$/, "import { isWon } from './invariants.ts';", 'may not be imported'],
    ['model', /$/, 'actions.win = () => {};', '`const`'],
    ['model', /$/, "const a = need('a', false);", 'Only `variable`'],
    ['model', /$/, 'const a = variable((n: Server): Term => term(n));', 'initial value'],
    ['model', /guarantees = .*/s, 'guarantees = {};', 'not be empty'],
    ['model', "'Log Matching'", "'a\\n(assert false)'", 'one line'],
    ['invariants', 'serveRead(', 'serve(', 'No action'],
    ['invariants', 'isWon.set(term(n), true)', 'leads.set(n, false)', 'variable of invariants'],
    ['invariants', /lemma(?=\()/g, 'need', 'cannot be called here'],
    ['invariants', "recall('two", "recall('three", 'No axiom'],
  ] as const)('in %s.ts, for %s, %s', (file, from, to, problem) => {
    expectRefusal(edited(file, from, to), problem);
  });
});

test.each([
  [
    'contradictory axioms',
    'start',
    edited('model', 'has(a, a) &&', '$& !has(a, a) &&'),
    'satisfies the axioms',
  ],
  [
    'a contradictory axiom with parameters',
    'start',
    edited('model', 'axioms = {', '$& a: (t: Term) => t < t,'),
    'satisfies the axioms',
  ],
  [
    'an impossible action',
    'win',
    edited('model', 'diskTerm(n) === term(n)', 'diskTerm(n) > term(n)'),
    'conditions of win',
  ],
  [
    'a wrong initial value',
    'start',
    edited('model', '=> e === empty', '=> false'),
    'holds at the start.\nThe state',
  ],
  [
    'a false guarantee',
    'State Machine Safety',
    edited('model', '|| inLine(a, b)', '|| a === b'),
    'from the invariants.\nThe state',
  ],
  [
    'a false lemma',
    'append',
    edited('invariants', '!created(e) || e === log(n)', 'false'),
    '"the entry is new',
  ],
])('the proof fails with %s', (_fault, name, files, report) => {
  const steps = stepsOf(new Theory(files)).filter((step) => step.name === name);

  expect(firstFailure(steps, solver)?.join('\n')).toContain(report);
});

test('a command that Z3 rejects is an error', async () => {
  const { run } = await openSolver(1);

  expect(() => run('(assert missing)')).toThrow('Z3 rejected');
});

describe('npm run prove, with CRLF, a linked spec/ and an unusual path,', () => {
  function checkout(files: Texts): string {
    const folder = mkdtempSync(join(tmpdir(), 'proof [a] (b) '));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    for (const path of ['package.json', 'tools/lib', 'tools/verification/prove'])
      cpSync(join(root, path), join(folder, path), { recursive: true });
    mkdirSync(join(folder, 'linked/proof'), { recursive: true });
    for (const [name, text] of Object.entries(files))
      writeFileSync(join(folder, `linked/proof/${name}.ts`), text.replace(/\r?\n/g, '\r\n'));
    symlinkSync(join(folder, 'linked'), join(folder, 'spec'), 'junction');
    symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'), 'junction');
    return folder;
  }

  test('saves a complete script for each obligation', async () => {
    const folder = checkout(texts);

    const { status, stdout } = runProve(folder, '--save', 'saved');

    expect(status).toBe(0);
    expect(stdout).toContain(`(${readdirSync(join(folder, 'saved')).length} obligations)`);
    const script = readFileSync(join(folder, 'saved/append-1.smt2'), 'utf8');
    expect((await openSolver(1)).run(`(reset)${script}`)).toBe('unsat');
  });

  test('names the invariant and the action, and shows the state', () => {
    const { status, stdout } = runProve(checkout(edited('model', 't > term(n)', 't < term(n)')));

    expect(status).toBe(1);
    expect(stdout).toMatch(/^NOT PROVED: .*"the disk lags behind the memory".* adoptTerm/);
    expect(stdout).toMatch(/ term: n1 → 1\n.*After adoptTerm\(n1, 0\):\n {2}term: n1 → 0\n/s);
  });

  test('does not pass if the running model breaks an axiom', () => {
    const { status, stdout } = runProve(checkout(edited('world', '> sizeOf(of)', '>= sizeOf(of)')));

    expect(status).toBe(1);
    expect(stdout).toMatch(/^NOT PROVED: .*the axiom "two majorities share a server"/);
  });

  test('does not pass at the time limit', () => {
    const { status, stdout } = runProve(checkout(texts), '--limit', '1');

    expect(status).toBe(1);
    expect(stdout).toMatch(/^NOT PROVED: .*neither a proof nor.*Raise --limit/s);
  });

  test('points at a construct that it does not know', () => {
    const { status, stdout } = runProve(checkout(edited('model', /^/, '// §§§§§§\n\nlet a;\n')));

    expect(status).toBe(1);
    expect(stdout).toMatch(/^NOT PROVED: spec\/proof\/model.ts:3: .*\n +let a;\nRewrite/);
  });

  test('exits with 2 if it cannot do its work', () => {
    expect(runProve(checkout(texts), '--save', 'package.json').status).toBe(2);
  });
});
