// The messages between the workstation and relay.py. Bytes are sent as Latin-1 text, and empty bytes end a stream.

/** What the first node needs to start the script. */
export interface ScriptStart {
  /** The content of each file, by its path in the relay's directory. The script runs in the subdirectory `script`. */
  readonly files: Readonly<Record<string, string>>;
  /** The name of the script and its arguments. */
  readonly words: readonly string[];
  /** The content of each password file, by its position in `words`. */
  readonly passwords: Readonly<Record<number, string>>;
  readonly variables: Readonly<Record<string, string>>;
  /** How many of standard input, output and error are a terminal, in this order. */
  readonly terminalStreams: number;
}

/** A part of a command that one relay runs for another. `host` is the receiver, and the workstation makes it the sender. */
interface LinkMessage {
  readonly type: 'link';
  readonly host: number;
}

/** The part that one host has in a run. The script runs on the host at position 0. */
interface PlaceInRun {
  readonly run: string;
  readonly position: number;
  readonly hostCount: number;
}

/** A run of the same command that can be resumed, unless a workstation still attends it. */
export type ResumableRun = PlaceInRun & { readonly isAttended: boolean };

export type MessageToRelay =
  /** The first message. `command` is a checksum of the script and its arguments. */
  | { readonly type: 'hello'; readonly command: string }
  /** Ends the runs that have lost their workstation, and waits for their commands. */
  | { readonly type: 'retire' }
  | (PlaceInRun & {
      readonly type: 'start';
      /** The position of the host for each name that the script may use. `NAME.*` stands for NAME with any domain. */
      readonly hosts: Readonly<Record<string, number>>;
      /** After this long without a message, the script's calls of ssh fail. Until then they wait. */
      readonly patienceS: number;
      readonly isResumable: boolean;
      readonly script?: ScriptStart;
    })
  | { readonly type: 'resume'; readonly run: string }
  | { readonly type: 'input'; readonly data: string }
  | { readonly type: 'ping' | 'end' }
  | LinkMessage;

export type MessageFromRelay =
  | { readonly type: 'hello'; readonly name: string; readonly runs: readonly ResumableRun[] }
  | { readonly type: 'script'; readonly stdout?: string; readonly stderr?: string; readonly status?: number }
  /** The script has written this rollback.sh beside itself. */
  | { readonly type: 'rollback'; readonly data: string }
  /** The last chunk of input has been passed to the script. */
  | { readonly type: 'consumed' }
  | { readonly type: 'ping' | 'retire' }
  | LinkMessage;
