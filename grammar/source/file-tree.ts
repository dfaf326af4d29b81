/** The reason why a file cannot be read as text. `special` means a pipe, a device or a socket. */
export type Unreadable =
  'missing' | 'directory' | 'forbidden' | 'link-loop' | 'special' | 'executable' | 'binary' | 'too-large';

export type FileContent = (
  | {
      readonly kind: 'text';
      readonly text: string;
      readonly encoding: 'utf-8' | 'latin1';
      /** The offsets in `text` at which the file had bytes that are not valid UTF-8. */
      readonly foreignAt?: readonly number[];
    }
  | {
      readonly kind: Unreadable;
      /** The octal mode, such as `600`, of a file that kp2pcm has no permission to read. */
      readonly mode?: string;
      /** The format of a binary file, if it can be recognised from the content. */
      readonly form?: BinaryForm;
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

/**
 * Decodes the bytes of a file as text, or returns the kind `binary` if the file is not text.
 * A file counts as binary if it has a known format such as gzip, or if more than a tenth of its bytes are NUL.
 */
export function decodeText(bytes: Uint8Array): FileContent {
  const form = detectBinaryFormat(bytes);
  if (form === 'UTF-16') return decodeUtf16(bytes);
  if (form) return { kind: 'binary', form };
  if (isBinary(bytes)) return { kind: 'binary' };
  // Keep a UTF-8 byte order mark. Keepalived treats it as part of the first word, and kp2pcm warns about that later.
  try {
    return { kind: 'text', text: utf8.decode(bytes), encoding: 'utf-8' };
  } catch {
    return decodeMixedEncodings(bytes);
  }
}

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/**
 * Decodes UTF-16 with a byte order mark, as PowerShell writes it, and converts Windows line endings.
 * A UTF-16 file to which somebody has appended ASCII lines is refused, because those lines would be decoded as Chinese
 * characters.
 */
function decodeUtf16(bytes: Uint8Array): FileContent {
  const damaged = { kind: 'binary', form: 'UTF-16' } as const;
  if (/[\t\n\r\x20-\x7e]{32}/.test(decodeLatin1(bytes))) return damaged;
  try {
    const text = new TextDecoder(bytes[0] === 0xff ? 'utf-16le' : 'utf-16be', { fatal: true }).decode(bytes);
    return { kind: 'text', text: text.replaceAll('\r\n', '\n'), encoding: 'utf-8' };
  } catch {
    return damaged;
  }
}

/** Matches bytes that form valid non-ASCII UTF-8 characters. The bytes are given as a Latin-1 string. */
const multiByteUtf8Pattern =
  /^(?:[\xc2-\xdf][\x80-\xbf]|(?:\xe0[\xa0-\xbf]|\xed[\x80-\x9f]|[\xe1-\xec\xee\xef][\x80-\xbf])[\x80-\xbf]|(?:\xf0[\x90-\xbf]|\xf4[\x80-\x8f]|[\xf1-\xf3][\x80-\xbf])[\x80-\xbf]{2})+$/;

/** Decodes a file with mixed encodings. Valid UTF-8 sequences are read as UTF-8, and all other bytes as Latin-1. */
function decodeMixedEncodings(bytes: Uint8Array): FileContent {
  const foreignAt: number[] = [];
  let text = '';
  for (const [, plain = '', letters = ''] of decodeLatin1(bytes).matchAll(/([\0-\x7f]*)([\x80-\xff]*)/g)) {
    text += plain;
    const isEncoded = multiByteUtf8Pattern.test(letters);
    if (letters !== '' && !isEncoded) foreignAt.push(text.length);
    text += isEncoded ? utf8.decode(Uint8Array.from(letters, (letter) => letter.charCodeAt(0))) : letters;
  }
  return { kind: 'text', text, encoding: 'latin1', foreignAt };
}

/** Converts each byte to the character with that code. TextDecoder('latin1') would use Windows-1252 instead. */
export function decodeLatin1(bytes: Uint8Array): string {
  const chunkSize = 8192;
  const parts = Array.from({ length: Math.ceil(bytes.length / chunkSize) }, (_, part) =>
    String.fromCharCode(...bytes.subarray(part * chunkSize, (part + 1) * chunkSize)),
  );
  return parts.join('');
}

/** The magic bytes of each binary format, and their offset in the file. */
const magicBytes: readonly (readonly [BinaryForm, number, readonly number[]])[] = [
  // UTF-32 must be tested first, because its little-endian byte order mark begins with that of UTF-16.
  ['UTF-32', 0, [0xff, 0xfe, 0, 0]],
  ['UTF-32', 0, [0, 0, 0xfe, 0xff]],
  ['UTF-16', 0, [0xff, 0xfe]],
  ['UTF-16', 0, [0xfe, 0xff]],
  ['gzip', 0, [0x1f, 0x8b]],
  ['bzip2', 0, [0x42, 0x5a, 0x68]],
  ['xz', 0, [0xfd, 0x37, 0x7a, 0x58, 0x5a]],
  ['zstd', 0, [0x28, 0xb5, 0x2f, 0xfd]],
  ['zip', 0, [0x50, 0x4b, 0x03, 0x04]],
  ['tar', 257, [0x75, 0x73, 0x74, 0x61, 0x72]],
];

const [lineFeed, carriageReturn] = [0x0a, 0x0d];

function detectBinaryFormat(bytes: Uint8Array): BinaryForm | undefined {
  const magicMatch = magicBytes.find(([, offset, mark]) =>
    mark.every((byte, index) => bytes[offset + index] === byte),
  );
  if (magicMatch) return magicMatch[0];
  // The reader of scripts has its own message for such line ends.
  const isScript = /^#! ?\//.test(decodeLatin1(bytes.subarray(0, 4)));
  if (
    !isScript &&
    !bytes.includes(lineFeed) &&
    bytes.indexOf(carriageReturn) < bytes.lastIndexOf(carriageReturn)
  )
    return 'old-mac';
  return isBinary(bytes) && bytes.length >= 8 ? detectEncodingWithoutBom(bytes.subarray(0, 4096)) : undefined;
}

/**
 * Recognises UTF-16 and UTF-32 without a byte order mark from the positions of the NUL bytes. A Latin letter has one
 * NUL byte in UTF-16 and three in UTF-32.
 */
function detectEncodingWithoutBom(bytes: Uint8Array): BinaryForm | undefined {
  const [first, second, third, fourth] = [0, 1, 2, 3].map((place) => {
    const here = bytes.filter((_, index) => index % 4 === place);
    return here.every((byte) => byte === 0) ? 'NUL' : here.includes(0) ? 'mixed' : 'letters';
  });
  if (first === 'letters' && third === 'NUL' && fourth === 'NUL') return 'UTF-32LE';
  if (fourth === 'letters' && first === 'NUL' && second === 'NUL') return 'UTF-32BE';
  if (first === 'letters' && third === 'letters') return 'UTF-16LE';
  return second === 'letters' && fourth === 'letters' ? 'UTF-16BE' : undefined;
}

/** True if more than a tenth of the bytes are NUL, which means that the file is not plain text. */
function isBinary(bytes: Uint8Array): boolean {
  if (!bytes.includes(0)) return false;
  const nuls = bytes.reduce((count, byte) => (byte === 0 ? count + 1 : count), 0);
  return nuls * 10 > bytes.length;
}

const suggestConversionToUtf8 = (encoding: string) =>
  `save it as UTF-8 in an editor, or convert it: iconv -f ${encoding} -t UTF-8 FILE > NEWFILE`;

/** The binary formats that users may give by mistake. Each has a name for messages, and advice on how to convert it. */
const binaryFormats = {
  // kp2pcm can read a valid UTF-16 file that starts with a byte order mark. A file with that mark is rejected only if
  // it is not valid UTF-16. So the error message says "damaged UTF-16".
  'UTF-16': {
    name: 'damaged UTF-16, or UTF-16 with lines in another encoding',
    remedy: 'copy it again with scp, which does not change the encoding',
  },
  'UTF-16LE': { name: 'UTF-16', remedy: suggestConversionToUtf8('UTF-16LE') },
  'UTF-16BE': { name: 'UTF-16', remedy: suggestConversionToUtf8('UTF-16BE') },
  'UTF-32': { name: 'UTF-32', remedy: suggestConversionToUtf8('UTF-32') },
  'UTF-32LE': { name: 'UTF-32', remedy: suggestConversionToUtf8('UTF-32LE') },
  'UTF-32BE': { name: 'UTF-32', remedy: suggestConversionToUtf8('UTF-32BE') },
  gzip: { name: 'compressed with gzip', remedy: 'unpack it: gunzip < FILE > NEWFILE' },
  bzip2: { name: 'compressed with bzip2', remedy: 'unpack it: bunzip2 < FILE > NEWFILE' },
  xz: { name: 'compressed with xz', remedy: 'unpack it: unxz < FILE > NEWFILE' },
  zstd: { name: 'compressed with zstd', remedy: 'unpack it: unzstd < FILE > NEWFILE' },
  zip: { name: 'a zip archive', remedy: 'unpack it: unzip FILE' },
  tar: { name: 'a tar archive', remedy: 'unpack it: tar -xf FILE' },
  'old-mac': {
    name: 'one long line, with the line ends of old Macs',
    remedy: "convert it: tr '\\r' '\\n' < FILE > NEWFILE",
  },
};

export type BinaryForm = keyof typeof binaryFormats;

export function describeBinaryFormat(form: BinaryForm) {
  return binaryFormats[form];
}
