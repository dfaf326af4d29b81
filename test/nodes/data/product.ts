import type { DataNodes, NodeName } from './data-nodes.ts';
import type { WritePace } from './writers.ts';

/** What the events need to know about a product with replicated data. All scripts run on a node. */
export interface Product {
  /** The directory in fixtures/replicated with the Keepalived files of both nodes. */
  readonly fixture: string;
  /** Replaces the files of the fixture. Each path begins with the name of a node. */
  readonly files?: Readonly<Record<string, string>>;
  editFixture?(text: string): string;
  /** The settings and commands of the manual. */
  readonly yaml: string;
  readonly moveCommand: string;
  readonly clone: string;
  /** The systemd unit that ran the server before the migration. */
  readonly unit: string;
  readonly replicationPort: number;
  /** Closes this node's end of the connection between the servers. */
  readonly closeReplication: string;
  /** The manual's commands for a replica that does not follow by itself. */
  readonly rejoinReplica?: string;
  readonly pace: WritePace;
  /** Multiplies all time limits, for nodes that are slow. */
  readonly slowness: number;
  bootNodes(name: string): Promise<DataNodes>;
  /** Sets up the servers as an administrator would have them before the migration, with the primary on db1. */
  install(nodes: DataNodes): Promise<void>;
  /** Makes one node the primary and the other its replica, whatever an event has left. Keepalived is stopped. */
  resetReplication(nodes: DataNodes, primary: NodeName): Promise<void>;
  /** Runs the manual's preparation for the migration. */
  prepare(nodes: DataNodes): Promise<void>;
  /** What preflight must report before that preparation. */
  readonly traps: readonly RegExp[];
  /** Runs on the primary for a planned move under Keepalived. */
  readonly keepalivedMove: string;
  /** Prints the numbers of all records. */
  readonly listRecords: string;
  /** Prints something that changes if the server is restarted. */
  readonly identifyServer: string;
  /** Succeeds on a primary, and on a replica that follows one. */
  readonly isPrimary: string;
  readonly isFollowing: string;
  /** Checks what the node of a crashed primary does after its boot, and runs the manual's commands for it. */
  rejoinAfterCrash?(nodes: DataNodes, node: NodeName): Promise<void>;
  /** Tells whether both nodes have the same data. The default looks for the primary's records on the replica. */
  haveSameData?(nodes: DataNodes): Promise<boolean>;
  /** What server-faults.ts needs to know about a database. */
  readonly faults?: {
    /** The name of the server's processes. */
    readonly process: string;
    /** Lowers the limit of connections to a number that one client can reach. */
    readonly limitConnections?: string;
    /** Makes the server need new disk space, which its few records would do only much later. */
    readonly needDiskSpace?: string;
    /** Succeeds while a running server has a full disk that will need the repair of the manual. */
    readonly needsDiskRepair?: string;
    /** Reads that repair only when it is needed. */
    readDiskRepair?(): string;
  };
  afterRollback?(nodes: DataNodes): Promise<void>;
}
