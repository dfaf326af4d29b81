/** Generic file names, which do not identify a node. */
const genericFile = /^(?:keepalived|conf|config|default|old|new|before|after|orig|bak|<stdin>|)$/i;
const genericDirectory = /^(?:keepalived|etc|conf|config|conf\.d|files|rootfs|)$/i;

/** The default node name, used if the user gives none and the file name does not contain one. */
export const assumedNodeName = 'node1';

/**
 * True if the name is a host name that the resolver and Corosync accept. Underscores are allowed, because some sites
 * use them.
 */
export function isNodeName(name: string): boolean {
  return (
    name.length <= 255 && name.split('.').every((label) => /^[A-Za-z0-9][A-Za-z0-9_-]{0,62}$/.test(label))
  );
}

/**
 * Derives a node name from a file name: both `lb1.conf` and `keepalived-lb1.conf` give `lb1`. Returns undefined for a
 * generic name such as `keepalived.conf`.
 */
export function nodeNameOfFile(path: string): string | undefined {
  const base = path.split('/').at(-1) ?? '';
  const stem = stripExtensionsAndBackupSuffixes(base)
    .replace(/^keepalived(?:\.conf)?[-_.]/, '')
    .replace(/[-_.]keepalived(?:\.conf)?$/, '');
  return genericFile.test(stem) ? undefined : stem;
}

/** Matches the suffixes that package managers, editors, browsers and backup tools add to the name of a copied file. */
const copySuffix =
  /(?:\.(?:old|new|orig|bak|backup|saved?|copy|conf|cfg|txt|rpm(?:new|orig|save)|(?:dpkg|ucf)-\w+)|\.?~(?:\d+~)?| ?\(\d+\)| - Copy)$/i;
const numberOrDate = /(\.conf)[-_.](?:\d{1,3}|\d{4}-?\d\d-?\d\d[\d_:T.-]*)$/i;

/**
 * Removes extensions and the suffixes of copied files from a file name. For example, `lb1 (1).conf` and `lb1.conf.txt`
 * both become `lb1`. A name like `keepalived.conf.lb1` keeps its ending, because that is the node name.
 */
function stripExtensionsAndBackupSuffixes(name: string): string {
  const shorter = name
    .replace(/^(?!keepalived\.)(.+?)\.conf\b.*$/i, '$1')
    .replace(numberOrDate, '$1')
    .replace(copySuffix, '');
  return shorter === name ? name : stripExtensionsAndBackupSuffixes(shorter);
}

/** Matches the end of the path of a configuration if Keepalived is installed under /usr, /usr/local or /opt. */
const pathUnderPrefix = /\/(?:usr(?:\/local)?|opt)(?:\/(?:keepalived(?:-[\d.]+)?|etc|conf))+(?=\/[^/]*$)/;

/**
 * Derives a node name from the directories in a path. Both `lb1/etc/keepalived/keepalived.conf` and
 * `lb1/usr/local/etc/keepalived/keepalived.conf` give `lb1`.
 */
export function nodeNameOfDirectory(absolutePath: string): string | undefined {
  const findName = (path: string) =>
    path
      .split('/')
      .slice(0, -1)
      .findLast((directory) => !genericDirectory.test(directory));
  return findName(absolutePath.replace(pathUnderPrefix, '')) ?? findName(absolutePath);
}
