// Generated from spec/machines/lock-request.machine.ts. Open it in the editor of stately.ai; changes here have no effect.

import { createMachine } from 'xstate';

export const lockRequest = createMachine({
  id: 'lockRequest',
  description: 'Transitions that every state shares, unless the state has its own for the same event.',
  initial: 'joining',
  on: {
    RequestQueued: { description: 'The request is already in the queue.' },
    RequestRefused: { description: 'The request is already in the queue.' },
    QueueUnanswered: { description: 'The request is already in the queue.' },
    TurnReached: { description: 'The job was started, or is no longer wanted.' },
    RequestRenewed: { description: 'The request is not in the queue, or its job has been told to end.' },
    RequestExpired: { description: 'The process knows that the request may have left the queue.' },
    LockTimeEnded: { description: 'The lock is not held.' },
    LeaderLost: { description: 'Commands and locks have time limits of their own.' },
    LeaderFound: { description: 'The request does not wait for a leader.' },
    RequestWithdrawn: { description: 'The job has begun, and decides itself when it ends.' },
    JobEnded: { description: 'No job runs.' },
  },
  states: {
    joining: {
      description: 'The process does not know yet whether the request is in the queue.',
      entry: ['joinQueue'],
      on: {
        RequestQueued: {
          description: 'The cluster has added the request.',
          target: '#lockRequest.waiting',
          actions: ['recordQueued'],
        },
        RequestRefused: {
          description: 'The request has failed, or the lock is taken and the application does not wait.',
          target: '#lockRequest.ended',
          actions: ['settleAsRefused'],
        },
        QueueUnanswered: {
          description: 'The request has failed, and must not keep others from the lock.',
          target: '#lockRequest.ended',
          actions: ['leaveQueue', 'settleAsRefused'],
        },
        RequestWithdrawn: {
          description: 'The request may still be added, and must then be removed.',
          target: '#lockRequest.withdrawn',
          actions: ['settleAsWithdrawn'],
        },
      },
    },
    withdrawn: {
      description: 'The application has given up before it was known whether the request is in the queue.',
      on: {
        RequestQueued: {
          description: 'The request would keep others from the lock.',
          target: '#lockRequest.ended',
          actions: ['recordQueued', 'leaveQueue'],
        },
        RequestRefused: { description: 'There is nothing to remove.', target: '#lockRequest.ended' },
        QueueUnanswered: {
          description: 'The request would keep others from the lock.',
          target: '#lockRequest.ended',
          actions: ['leaveQueue'],
        },
      },
    },
    waiting: {
      description: 'The request is in the queue.',
      initial: 'connected',
      on: {
        TurnReached: [
          {
            description: 'No older request conflicts with this one, so it has the lock.',
            guard: 'requestIsCertain',
            target: '#lockRequest.held',
          },
          {
            description:
              'The last renewal is too old. The request may have expired, or the next renewal confirms it.',
          },
        ],
        RequestRenewed: {
          description: 'The cluster keeps the request for longer.',
          actions: ['recordRenewal'],
        },
        RequestExpired: {
          description: 'The process was silent for too long. Its request goes to the end of the queue.',
          target: '#lockRequest.joining',
        },
        RequestWithdrawn: {
          description: 'The application has given up.',
          target: '#lockRequest.ended',
          actions: ['leaveQueue', 'settleAsWithdrawn'],
        },
      },
      states: {
        connected: {
          description: 'As far as the server of this process knows, it can reach the leader.',
          on: {
            LeaderLost: {
              description: 'An election may be in progress, or most servers may have failed.',
              target: '#lockRequest.waiting.leaderless',
            },
          },
        },
        leaderless: {
          description: 'The server of this process cannot reach a leader.',
          after: {
            leaderTimeout: {
              description: 'No leader was elected in time, so most servers have failed or are cut off.',
              target: '#lockRequest.ended',
              actions: ['leaveQueue', 'settleAsLeaderless'],
            },
          },
          on: {
            LeaderFound: {
              description: 'The request keeps its position in the queue, unless it has expired.',
              target: '#lockRequest.waiting.connected',
            },
          },
        },
      },
    },
    held: {
      description: 'The job of the application runs, and no conflicting request has the lock.',
      entry: ['startJob'],
      on: {
        JobEnded: {
          description: 'Other processes have waited for this.',
          target: '#lockRequest.ended',
          actions: ['leaveQueue', 'settleAsDone'],
        },
        RequestRenewed: {
          description: 'The cluster keeps the request for longer.',
          actions: ['recordRenewal'],
        },
        RequestExpired: {
          description: 'Another process may have the lock.',
          target: '#lockRequest.lost',
        },
        LockTimeEnded: {
          description: 'Renewals are late, so another process may get the lock soon.',
          target: '#lockRequest.lost',
        },
      },
    },
    lost: {
      description: 'The job still runs, although another process may have the lock.',
      entry: ['abortJob'],
      on: {
        JobEnded: {
          description: 'The request may still be in the queue.',
          target: '#lockRequest.ended',
          actions: ['leaveQueue', 'settleAsLost'],
        },
      },
    },
    ended: { description: 'The application has received its result.', type: 'final' },
  },
});
