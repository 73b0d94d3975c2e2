/** An unread log pipe must never block a server, and dropped lines must be reported. */

import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, constants, openSync, readFileSync, readSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { LogOutput } from '../../../runtime/server/command-line/serve/log-output.ts';
import { COMMAND_LINE } from '../../../tools/build/built-program.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { TestProcess } from '../../setup/test-process.ts';
import { pollPause } from '../server/eventually.ts';
import { aloneFlags, RaftchartProcess } from './raftchart-process.ts';

const reportOf = (lines: number) => `${lines} dropped\n`;

/** A pipe that is not read yet, with both ends in one descriptor. */
function newPipe(): { readonly path: string; readonly fd: number } {
  const path = join(newDirectory(), 'log');
  execFileSync('/usr/bin/mkfifo', [path]);
  const fd = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
  onTestFinished(() => closeSync(fd));
  return { path, fd };
}

/** After this the pipe accepts no more bytes. */
function fill(fd: number): void {
  for (const size of [4096, 1]) {
    try {
      for (;;) writeSync(fd, Buffer.alloc(size, '\n'));
    } catch {
      // A smaller write may still fit.
    }
  }
}

function readAll(fd: number): string {
  const chunk = Buffer.alloc(65_536);
  let text = '';
  try {
    for (;;) text += chunk.toString('utf8', 0, readSync(fd, chunk));
  } catch {
    return text.trimStart();
  }
}

describe('the log of a server', () => {
  it('is written line by line, without delay', () => {
    const { fd } = newPipe();
    const output = new LogOutput({ fd, reportOf });

    output.write('one\n');
    output.write('two\n');

    expect(readAll(fd)).toBe('one\ntwo\n');
  });

  it('keeps the newest line while the pipe is full, and then reports the number of dropped lines', () => {
    const { fd } = newPipe();
    const output = new LogOutput({ fd, reportOf });
    fill(fd);

    for (const line of ['one\n', 'two\n', 'three\n']) output.write(line);
    readAll(fd);
    output.flushSync();

    expect(readAll(fd)).toBe('2 dropped\nthree\n');
  });

  it('reports dropped lines as soon as the pipe is read, without waiting for another line', async () => {
    const { fd } = newPipe();
    const output = new LogOutput({ fd, reportOf });
    fill(fd);
    output.write('one\n');
    output.write('two\n');

    let text = readAll(fd);
    while (text === '') {
      await pollPause();
      text = readAll(fd);
    }

    expect(text).toBe('1 dropped\ntwo\n');
  });

  it('completes a partially written line', () => {
    const { fd } = newPipe();
    const output = new LogOutput({ fd, reportOf });
    const long = `${'x'.repeat(100_000)}\n`;

    output.write(long);
    output.write('next\n');
    let text = readAll(fd);
    output.flushSync();
    text += readAll(fd);
    output.flushSync();

    expect(text + readAll(fd)).toBe(`${long}next\n`);
  });

  it('survives a full disk', () => {
    const fd = openSync('/dev/full', 'w');
    onTestFinished(() => closeSync(fd));
    const output = new LogOutput({ fd, reportOf });

    expect(() => output.write('one\n')).not.toThrow();
  });
});

describe('a server whose log', () => {
  it('is not read keeps serving, and exits on SIGTERM', async () => {
    const { words, clientPort } = await aloneFlags();
    const { path, fd } = newPipe();
    fill(fd);
    const blocking = openSync(path, 'w');
    const server = new TestProcess([process.execPath, COMMAND_LINE, ...words], {
      stdio: ['ignore', blocking, blocking, 'ipc'],
    });
    closeSync(blocking);
    await server.until(() => server.reports[0]);

    const response = await fetch(`http://127.0.0.1:${clientPort}/version`);

    expect(response.status).toBe(200);
    expect(await server.end('SIGTERM')).toEqual({ code: 0, signal: null });
  });

  it('is not read does not keep its cluster from shutting down', async () => {
    const { path, fd } = newPipe();
    fill(fd);
    const blocking = openSync(path, 'w');
    const words = ['start', '--nodes', '1', '--base-port', '0', '--data-dir', newDirectory()];
    const cluster = new TestProcess([process.execPath, COMMAND_LINE, ...words], {
      stdio: ['ignore', blocking, blocking],
    });
    closeSync(blocking);
    let output = readAll(fd);
    while (!output.includes('Ctrl-C')) {
      await pollPause();
      output += readAll(fd);
    }

    fill(fd);

    expect(await cluster.end('SIGTERM')).toEqual({ code: 0, signal: null });
  });

  it('was closed keeps serving, and exits on SIGTERM', async () => {
    const { words, clientPort } = await aloneFlags();
    const server = new RaftchartProcess(words);
    await server.until(() => server.reports.length >= 2);

    server.child.stderr?.destroy();
    server.child.stdout?.destroy();
    server.signal('SIGHUP');
    const response = await fetch(`http://127.0.0.1:${clientPort}/version`);

    server.signal('SIGTERM');

    expect(response.status).toBe(200);
    expect(await server.ended).toEqual({ code: 0, signal: null });
  });
});

describe('SIGHUP', () => {
  it('does not stop a server that does not write to a terminal, as under nohup', async () => {
    const { words } = await aloneFlags();
    const server = new RaftchartProcess(words);
    await server.until(() => server.reports.length >= 2);

    server.signal('SIGHUP');

    await server.until(() => server.stderr.includes('"event":"hangUp"'));
    expect(await server.end('SIGTERM')).toEqual({ code: 0, signal: null });
  });

  it('from a closed terminal stops a server that writes to it, like SIGTERM', async () => {
    const { terminal, log } = await serverAtTerminal('exec');
    const ended = once(terminal.child, 'disconnect');

    terminal.signal('SIGKILL');
    await ended;

    expect(readFileSync(log, 'utf8')).toMatch(/"Stopping: SIGHUP".*"event":"stopped","msg":"Stopped"/s);
  });

  it('may not arrive when the terminal is closed; the server can still be stopped later', async () => {
    const { terminal, log } = await serverAtTerminal("trap '' HUP;");
    const ended = once(terminal.child, 'disconnect');
    await terminal.end();

    const [, pid] = /"pid":(\d+)/.exec(readFileSync(log, 'utf8')) ?? [];
    process.kill(Number(pid), 'SIGTERM');
    await ended;

    expect(readFileSync(log, 'utf8')).toMatch(/"msg":"Stopped"\}\nexit code 0\n$/);
  });
});

/**
 * Starts a server that logs to a file and has a terminal as its stdout. The terminal closes when the returned
 * process exits.
 */
async function serverAtTerminal(before: string): Promise<{ terminal: TestProcess; log: string }> {
  const { words, dataDir } = await aloneFlags();
  const log = join(dataDir, '../log');
  const quoted = [process.execPath, COMMAND_LINE, ...words].map((word) => `'${word}'`).join(' ');
  const script = `${before} ${quoted} 2> '${log}'; echo exit code $? >> '${log}'`;
  // The server inherits the channel.
  const stdio = ['ignore', 'ignore', 'ignore', 'ipc'] as const;
  const terminal = new TestProcess(['/usr/bin/script', '-qfec', script, '/dev/null'], { stdio: [...stdio] });
  await terminal.until(() => terminal.reports[0]);
  return { terminal, log };
}
