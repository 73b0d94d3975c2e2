/**
 * The version of the commands of the key-value store, and of those for locks and maps. Increase it if an
 * earlier build would refuse a new command, or apply it in another way. Servers with different numbers
 * refuse each other, so their data cannot diverge.
 */
export const COMMAND_VERSION: number = 1;

/**
 * The latest version of the key-value store of `raftchart serve`. The log raises it when all servers support
 * it, so that all change at the same command. Servers send a message field with `@since N` from version N on.
 */
export const STORE_VERSION = 3;

/** From this version of the store on, commands may name a caller, and change users and roles. */
export const WITH_USERS = 2;
/** From this version on, the key that signs tokens can be replaced, and all servers verify bcrypt hashes. */
export const WITH_KEY_ROTATION = 3;
