// Generated from spec/machines/migration.machine.ts. Open it in the editor of stately.ai; changes here have no effect.

import { createMachine } from 'xstate';

export const migration = createMachine({
  id: 'migration',
  initial: 'preparing',
  on: {
    CancelRequested: { description: 'The source is deciding the outcome, or has done so.' },
    AttemptStarted: { description: 'No attempt is being started.' },
    TargetFenced: { description: 'The target is not being fenced.' },
    RowsCopied: { description: 'No rows are being copied.' },
    SourceSealed: { description: 'The source was not asked for a decision.' },
    SourceCancelled: { description: 'The source was not asked for a decision.' },
    TargetActivated: { description: 'The target is not being activated.' },
    RowsDeleted: { description: 'No rows are being deleted.' },
    OutcomeRecorded: { description: 'There is no outcome yet.' },
  },
  states: {
    preparing: {
      description: 'Fills the target. The source serves the range, unless an earlier attempt has sealed it.',
      initial: 'starting',
      on: {
        CancelRequested: {
          description: 'The leader does not wait for the target, which may never respond.',
          target: '#migration.cancelling',
        },
        StepFailed: {
          description: 'The next attempt deletes the rows that this one has copied.',
          target: '#migration.failed',
        },
      },
      states: {
        starting: {
          description: 'The leader does not know yet how far earlier attempts got.',
          entry: ['startAttempt'],
          on: {
            AttemptStarted: [
              {
                description: 'Copying again would overwrite what clients have written to the target since.',
                guard: 'targetIsActive',
                target: '#migration.cleaningUp',
              },
              {
                description:
                  'The target may have rows of earlier attempts, which clients have deleted since.',
                target: '#migration.preparing.fencing',
              },
            ],
          },
        },
        fencing: {
          description: 'The target may still accept rows from an earlier leader.',
          entry: ['fenceTarget'],
          on: {
            TargetFenced: {
              description: 'Only this attempt can write to the target, until a later one fences it.',
              target: '#migration.preparing.copying',
            },
          },
        },
        copying: {
          description: 'The target receives the rows, and then each change to them.',
          entry: ['copyRows'],
          on: {
            RowsCopied: {
              description: 'Clients wait from now on, until the target is active.',
              target: '#migration.sealing',
            },
          },
        },
      },
    },
    cancelling: {
      description:
        'The source is asked to keep the range. A deposed leader may be asking it for the opposite.',
      entry: ['cancelInSource'],
      on: {
        SourceCancelled: {
          description: 'No leader can seal the range any more, so the directory may forget the migration.',
          target: '#migration.recording',
          actions: ['recordCancellation'],
        },
        SourceSealed: {
          description:
            'Too late. The source cannot take the range back, because the target may be serving it.',
          target: '#migration.preparing',
        },
        StepFailed: {
          description: 'The next attempt sees the same request, and asks again.',
          target: '#migration.failed',
        },
      },
    },
    sealing: {
      description: 'The source is asked to give up the range.',
      entry: ['sealSource'],
      on: {
        SourceSealed: {
          description: 'The rows can no longer change.',
          target: '#migration.activating',
        },
        SourceCancelled: {
          description: 'Another leader has cancelled the migration first.',
          target: '#migration.recording',
          actions: ['recordCancellation'],
        },
        StepFailed: {
          description: 'The range may be sealed. The next attempt then copies it again, while clients wait.',
          target: '#migration.failed',
        },
      },
    },
    activating: {
      description: 'No shard serves the range.',
      entry: ['activateTarget'],
      on: {
        TargetActivated: { description: 'The target serves the range.', target: '#migration.cleaningUp' },
        StepFailed: {
          description: "The target's epoch tells the next attempt whether the activation took effect.",
          target: '#migration.failed',
        },
      },
    },
    cleaningUp: {
      description: 'The source still has the rows. The directory keeps it from starting another migration.',
      entry: ['deleteRows'],
      on: {
        RowsDeleted: {
          description: 'Nothing is left for a later leader to do.',
          target: '#migration.recording',
          actions: ['recordCompletion'],
        },
        StepFailed: {
          description: 'The next attempt finds the target active, and deletes the remaining rows.',
          target: '#migration.failed',
        },
      },
    },
    recording: {
      description: 'The outcome is decided, but the directory does not know it yet.',
      on: {
        OutcomeRecorded: { description: 'The migration is over.', target: '#migration.ended' },
        StepFailed: {
          description:
            'If the directory still lists the migration, the next attempt comes to the same outcome.',
          target: '#migration.failed',
        },
      },
    },
    ended: { description: 'The directory has the outcome.', type: 'final' },
    failed: {
      description:
        "The directory may still list the migration. The source's leader then makes another attempt.",
      type: 'final',
    },
  },
});
