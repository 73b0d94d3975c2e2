/**
 * Proposals whose answers are passed to callbacks. A promise for each put would take longer than its log
 * entry.
 */
import type { Cancellation } from '../../../raft/requests/client-request.ts';
import type { EtcdBackend } from './etcd-backend.ts';

/** One of the methods is called, once. */
export interface ProposalCallbacks {
  done(answer: Uint8Array): void;
  failed(error: unknown): void;
  /** A command that still waits for a leader when this aborts is dropped. */
  readonly signal?: Cancellation | undefined;
}

/** Returns false, and does nothing, if `propose` must be called instead. */
type CallbackForm = (command: Uint8Array, callbacks: ProposalCallbacks) => boolean;

/** By the method `propose`. So a backend that has another one gets all proposals. */
const callbackForms = new WeakMap<EtcdBackend['propose'], CallbackForm>();

/** Returns `propose`, which can also be called with callbacks from now on. */
export function withCallbackForm(
  propose: EtcdBackend['propose'],
  form: CallbackForm,
): EtcdBackend['propose'] {
  callbackForms.set(propose, form);
  return propose;
}

/** Proposes the command to any backend. */
export function proposeFor(backend: EtcdBackend, command: Uint8Array, callbacks: ProposalCallbacks): void {
  try {
    if (callbackForms.get(backend.propose)?.(command, callbacks) === true) return;
    backend.propose(command).then(
      (answer) => callbacks.done(answer),
      (thrown: unknown) => callbacks.failed(thrown),
    );
  } catch (thrown) {
    callbacks.failed(thrown);
  }
}
