/** etcd has no subcommands, so its units run raftchart if only the name of the binary is changed. */

const OWN_FLAGS = ['-h', '--help', '-V', '--version'];
/** A unit without arguments configures etcd with one of these. */
const SERVER_VARIABLES = ['ETCD_NAME', 'ETCD_DATA_DIR', 'ETCD_CONFIG_FILE'];

/** Puts `serve` before a command line that is meant for etcd. */
export function withImpliedCommand(words: readonly string[], variables = process.env): readonly string[] {
  const [first] = words;
  const isForEtcd =
    first === undefined
      ? SERVER_VARIABLES.some((name) => variables[name])
      : first.startsWith('-') && !OWN_FLAGS.includes(first);
  return isForEtcd ? ['serve', ...words] : words;
}
