/** Runs the bank on three members in one process. */

import { onDisk, openNode, openSession, SessionMachine } from 'raftchart/node';
import { bank } from './bank.js';
import { decode, encode, sqliteMachine } from './sqlite-machine.js';

const peers = { n1: '127.0.0.1:2381', n2: '127.0.0.1:2382', n3: '127.0.0.1:2383' };

function openMember(id: string) {
  const stateMachine = new SessionMachine(onDisk(sqliteMachine(bank)));
  return openNode({ id, dataDir: `./bank/${id}`, clusterToken: 'bank', peers, stateMachine });
}

const nodes = await Promise.all([openMember('n1'), openMember('n2'), openMember('n3')]);
const session = await openSession(nodes[0]);

await session.propose(encode(['openAccount', 'Ann', 100]));
await session.propose(encode(['openAccount', 'Bob', 0]));
await session.propose(encode(['transfer', 'Ann', 'Bob', 30, 'lunch']));

const refused = await session.propose(encode(['transfer', 'Ann', 'Bob', 500, 'rent']));
console.log(decode(refused).error); // CHECK constraint failed: balance >= 0

const account = await nodes[2].read(encode(['account', 'Bob']));
console.log(decode(account).value); // { name: 'Bob', balance: 30 }, and 60 in the next run

await session.close();
await Promise.all(nodes.map((node) => node.close()));
