/** Proposals that report to callbacks, because a promise per put costs more than its log entry. */
import type { Cancellation } from '../../raft/requests/client-request.ts';
import type { EtcdBackend } from '../api/etcd/etcd-backend.ts';

/** Exactly one of the methods is called, once. */
export interface ProposalCallbacks {
  done(result: Uint8Array): void;
  failed(error: unknown): void;
  /** If this aborts while the command is waiting for a leader, the command is dropped. */
  readonly signal?: Cancellation | undefined;
}

/** Returns false, and does nothing, if `propose` must be called instead. */
type CallbackForm = (command: Uint8Array, callbacks: ProposalCallbacks) => boolean;

/** Keyed by the `propose` function, so a backend that overrides `propose` still sees every proposal. */
const callbackForms = new WeakMap<EtcdBackend['propose'], CallbackForm>();

/** Registers a callback variant of `propose`, and returns `propose`. */
export function withCallbackForm(
  propose: EtcdBackend['propose'],
  form: CallbackForm,
): EtcdBackend['propose'] {
  callbackForms.set(propose, form);
  return propose;
}

/** Proposes a command, through the callback variant if the backend has one. */
export function proposeFor(backend: EtcdBackend, command: Uint8Array, callbacks: ProposalCallbacks): void {
  try {
    if (callbackForms.get(backend.propose)?.(command, callbacks) === true) return;
    backend.propose(command).then(
      (result) => callbacks.done(result),
      (thrown: unknown) => callbacks.failed(thrown),
    );
  } catch (thrown) {
    callbacks.failed(thrown);
  }
}
