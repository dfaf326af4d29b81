import { getBOMEncoding, legacyHookDecode } from '@exodus/bytes/encoding-lite.js';

/** The reason why a file cannot be read as text. `special` means a pipe, a device or a socket. */
export type Unreadable =
  'missing' | 'directory' | 'forbidden' | 'link-loop' | 'special' | 'executable' | 'binary' | 'too-large';

export type FileContent = (
  | {
      readonly kind: 'text';
      readonly text: string;
      /** True if the last line of UTF-16 has no line end and is not Latin-1. Appended ASCII is decoded to such a line. */
      readonly hasDoubtfulEnd?: true;
    }
  | {
      readonly kind: Unreadable;
      /** The octal mode, such as `600`, of a file that kp2pcm has no permission to read. */
      readonly mode?: string;
      /** Advice for the user on how to replace an unreadable file with a readable one. */
      readonly remedy?: string;
    }
) & {
  /**
   * The target path, if this file is a symbolic link that points outside the user's input files. kp2pcm reports such
   * links, because the target on the local machine may differ from the target on the cluster node.
   */
  readonly link?: string;
};

/**
 * An interface for reading configuration files, either from a disk or from memory in a browser.
 * Paths use forward slashes, and messages show them unchanged. A relative path starts at the directory that contains
 * all input files.
 */
export interface FileTree {
  read(path: string): FileContent;
  /** Returns the paths that match a glob pattern. The pattern may have alternatives in braces, as in `{a,b}.conf`. */
  match(pattern: string): readonly string[];
}

/** `decodeText` puts this character in place of bytes that it cannot read. Each reader refuses it in a value. */
export const unreadableCharacter = '\uFFFD';

export const remedyForEncoding = 'convert it: iconv -f ITS_ENCODING -t UTF-8 FILE > NEWFILE';
export const remedyForBinaryFile = `unpack it if it is compressed or an archive; if it is UTF-16 or UTF-32, ${remedyForEncoding}`;

/**
 * Decodes a file of a node or of the user, with the algorithm "decode" of the WHATWG Encoding Standard. That reads
 * UTF-8, and UTF-16 with a byte order mark. As in bash, a file with a NUL byte in its first line counts as binary.
 */
export function decodeText(bytes: Uint8Array): FileContent {
  const text = legacyHookDecode(bytes);
  if (/^[^\n]*\0/.test(text.trimStart())) return { kind: 'binary' };
  const encoding = getBOMEncoding(bytes);
  // The library drops a byte order mark. But on a node, that of UTF-8 hides the first keyword or the #! of a script.
  if (encoding === 'utf-8') return { kind: 'text', text: `\uFEFF${text}` };
  const hasDoubtfulEnd = encoding && /[\u0100-\uffff]/.test(text.slice(text.lastIndexOf('\n') + 1));
  return { kind: 'text', text, ...(hasDoubtfulEnd && { hasDoubtfulEnd }) };
}
