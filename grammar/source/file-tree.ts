/** Why a file has no text. `special` is a pipe, a device or a socket. */
export type Unreadable =
  | 'missing'
  | 'directory'
  | 'forbidden'
  | 'special'
  | 'executable'
  | 'binary'
  | 'too-large';

export type FileContent = (
  | {
      readonly kind: 'text';
      readonly text: string;
      readonly encoding: 'utf-8' | 'latin1';
      /** Positions in the text of characters that are not UTF-8 in the file, as far as they are known. */
      readonly foreignAt?: readonly number[];
    }
  | {
      readonly kind: Unreadable;
      /** The permissions of a forbidden file, as chmod takes them: `600`. */
      readonly mode?: string;
      /** What a binary file is, if its bytes tell. */
      readonly form?: BinaryForm;
      /** What to do about it, if that is known. */
      readonly remedy?: string;
    }
) & {
  /** The target of a symbolic link that leads out of the given files: the text is then from this machine. */
  readonly link?: string;
};

/**
 * How the reader reaches files, so that it needs neither Node nor a disk.
 * Paths are POSIX paths in the tree's own terms and double as the names that people see:
 * relative ones are relative to the directory that all given files share.
 */
export interface FileTree {
  read(path: string): FileContent;
  /** The paths that match a glob(7) pattern with `*`, `?`, `[…]` and `{a,b}`; sorted within each brace alternative. */
  match(pattern: string): readonly string[];
}

/** Bytes as text; a stray NUL is left to the reader. */
export function decodeText(bytes: Uint8Array): FileContent {
  const form = formOf(bytes);
  if (form === 'UTF-16') return decodeUtf16(bytes);
  if (form) return { kind: 'binary', form };
  if (isBinary(bytes)) return { kind: 'binary' };
  // The byte order mark stays: Keepalived takes it for a part of the first word, and the reader says so.
  try {
    return { kind: 'text', text: utf8.decode(bytes), encoding: 'utf-8' };
  } catch {
    return decodeMixed(bytes);
  }
}

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/**
 * UTF-16 with its mark is what PowerShell makes of a file that it copies, with the line ends of Windows: the file on the node is
 * another one. Later lines may have been added without a change of encoding: two letters of them are one of Chinese.
 */
function decodeUtf16(bytes: Uint8Array): FileContent {
  const damaged = { kind: 'binary', form: 'UTF-16' } as const;
  if (/[\t\n\r\x20-\x7e]{32}/.test(latin1(bytes))) return damaged;
  try {
    const text = new TextDecoder(bytes[0] === 0xff ? 'utf-16le' : 'utf-16be', { fatal: true }).decode(bytes);
    return { kind: 'text', text: text.replaceAll('\r\n', '\n'), encoding: 'utf-8' };
  } catch {
    return damaged;
  }
}

/** Letters of UTF-8, each byte as a character. */
const encodedLetters =
  /^(?:[\xc2-\xdf][\x80-\xbf]|(?:\xe0[\xa0-\xbf]|\xed[\x80-\x9f]|[\xe1-\xec\xee\xef][\x80-\xbf])[\x80-\xbf]|(?:\xf0[\x90-\xbf]|\xf4[\x80-\x8f]|[\xf1-\xf3][\x80-\xbf])[\x80-\xbf]{2})+$/;

/** Latin-1, where every byte is a character; but letters that are UTF-8 stay what they are. */
function decodeMixed(bytes: Uint8Array): FileContent {
  const foreignAt: number[] = [];
  let text = '';
  for (const [, plain = '', letters = ''] of latin1(bytes).matchAll(/([\0-\x7f]*)([\x80-\xff]*)/g)) {
    text += plain;
    const isEncoded = encodedLetters.test(letters);
    if (letters !== '' && !isEncoded) foreignAt.push(text.length);
    text += isEncoded ? utf8.decode(Uint8Array.from(letters, (letter) => letter.charCodeAt(0))) : letters;
  }
  return { kind: 'text', text, encoding: 'latin1', foreignAt };
}

/** Each byte as a character. The decoder of that name takes some of them for others. */
function latin1(bytes: Uint8Array): string {
  const atOnce = 8192;
  const parts = Array.from({ length: Math.ceil(bytes.length / atOnce) }, (_, part) =>
    String.fromCharCode(...bytes.subarray(part * atOnce, (part + 1) * atOnce)),
  );
  return parts.join('');
}

/** How each form begins; `tar` has its mark behind the first name. */
const marks: readonly (readonly [BinaryForm, number, readonly number[]])[] = [
  // Before UTF-16, whose mark is the beginning of one of these.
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

function formOf(bytes: Uint8Array): BinaryForm | undefined {
  const marked = marks.find(([, offset, mark]) =>
    mark.every((byte, index) => bytes[offset + index] === byte),
  );
  if (marked) return marked[0];
  if (!bytes.includes(lineFeed) && bytes.indexOf(carriageReturn) < bytes.lastIndexOf(carriageReturn))
    return 'old-mac';
  return isBinary(bytes) && bytes.length >= 8 ? unmarkedForm(bytes.subarray(0, 4096)) : undefined;
}

/** Latin letters are a byte and a NUL in UTF-16, a byte and three in UTF-32; other letters fill more of their bytes. */
function unmarkedForm(bytes: Uint8Array): BinaryForm | undefined {
  const [first, second, third, fourth] = [0, 1, 2, 3].map((place) => {
    const here = bytes.filter((_, index) => index % 4 === place);
    return here.every((byte) => byte === 0) ? 'NUL' : here.includes(0) ? 'mixed' : 'letters';
  });
  if (first === 'letters' && third === 'NUL' && fourth === 'NUL') return 'UTF-32LE';
  if (fourth === 'letters' && first === 'NUL' && second === 'NUL') return 'UTF-32BE';
  if (first === 'letters' && third === 'letters') return 'UTF-16LE';
  return second === 'letters' && fourth === 'letters' ? 'UTF-16BE' : undefined;
}

/** What is no text at all has many NULs. */
function isBinary(bytes: Uint8Array): boolean {
  if (!bytes.includes(0)) return false;
  const nuls = bytes.reduce((count, byte) => (byte === 0 ? count + 1 : count), 0);
  return nuls * 10 > bytes.length;
}

const convert = (encoding: string) =>
  `save it as UTF-8 in an editor, or convert it: iconv -f ${encoding} -t UTF-8 FILE > NEWFILE`;

/** What users give instead of a text: its name after «it is», and how to get the text from it. */
const forms = {
  // With its mark it is read, unless it is damaged.
  'UTF-16': {
    name: 'damaged UTF-16, or UTF-16 with lines in another encoding',
    remedy: 'copy it again with scp, which does not change the encoding',
  },
  'UTF-16LE': { name: 'UTF-16', remedy: convert('UTF-16LE') },
  'UTF-16BE': { name: 'UTF-16', remedy: convert('UTF-16BE') },
  'UTF-32': { name: 'UTF-32', remedy: convert('UTF-32') },
  'UTF-32LE': { name: 'UTF-32', remedy: convert('UTF-32LE') },
  'UTF-32BE': { name: 'UTF-32', remedy: convert('UTF-32BE') },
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

export type BinaryForm = keyof typeof forms;

export function binaryFormInWords(form: BinaryForm) {
  return forms[form];
}
