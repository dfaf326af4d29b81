/** Stands for the machine with the quorum device, which is all that the user must fill in. */
export const thirdMachine = 'HOST';

/** Options that make a migration worth it. A translation with them has shown that. The costs name any new warning. */
export interface Advice {
  /** The words to add to the command line, such as `--manage-services`. */
  readonly options: readonly string[];
  /** What the options achieve, as a clause. A stored plan may lack it. */
  readonly benefit?: string;
  /** The whole command, for the directory of the input files. */
  readonly command: string;
  /** What the cluster can then do, and Keepalived could not. Each is one or more sentences. */
  readonly gains: readonly string[];
  /** What the options cost. */
  readonly costs: readonly string[];
}

/** A check with which Keepalived noticed the failure of a service that the cluster now runs. */
export interface ServiceCheck {
  /** The ID of the resource group that tracked the check. */
  readonly group: string;
  /** The name of the service. A stored plan may lack it. */
  readonly service?: string;
  /** The longest time until the check had failed, or had stopped Keepalived. */
  readonly detectionMs: number;
  /** The priority that the failure cost. With 0, the node gave up the VIPs. */
  readonly weight: number;
}
