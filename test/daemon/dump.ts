import { modernizeDumpLine, splitLogIntoEntries, timestamp } from './old-dumps.ts';

/**
 * One object in Keepalived's configuration dump, such as a VRRP instance. `fields` has its `NAME = VALUE` lines and
 * flags. `lists` has its indented lists, such as the VIPs.
 */
export interface DumpedObject {
  readonly kind: string;
  readonly name: string;
  readonly fields: ReadonlyMap<string, string>;
  readonly lists: ReadonlyMap<string, readonly string[]>;
}

export interface Dump {
  readonly objects: readonly DumpedObject[];
  /** Maps each heading of the dump to the lines below it that are not part of an object. Indentation is removed. */
  readonly sections: ReadonlyMap<string, readonly string[]>;
}

/** The heading of the last section in Keepalived's configuration dump, which lists the network interfaces. */
const interfaceHeading = '------< Interfaces >------';

const objectHead = /^ ((?:VRRP |Static |BFD )?(?:Instance|Script|Sync Group|Track \w+)|Name) = (.*)$/s;

/** Parses the configuration dump that `keepalived -d` writes to its log. */
export function parseDump(output: string): Dump {
  const objects: DumpedObject[] = [];
  const sections = new Map<string, string[]>();
  let section: string[] = [];
  let fields: Map<string, string> | undefined;
  let lists = new Map<string, string[]>();
  let list: string[] = [];
  for (const text of splitLogIntoEntries(output).map(modernizeDumpLine)) {
    const title = /^------< (.*) >------$/.exec(text)?.[1];
    const head = objectHead.exec(text);
    if (title !== undefined) {
      section = [];
      list = section;
      fields = undefined;
      sections.set(title, section);
    } else if (head?.[1]) {
      fields = new Map();
      lists = new Map();
      objects.push({ kind: head[1], name: head[2] ?? '', fields, lists });
    } else if (text.startsWith('     ')) list.push(text.slice(5));
    else if (text.startsWith('   ') && fields) {
      const [, name = '', value] = /^ {3}(.*?)(?: = (.*))?$/s.exec(text) ?? [];
      const heading = /^(.*?) ?(?:\(\d+\))? ?:$/.exec(name)?.[1];
      list = [];
      // Store the line as a list heading, and also as a field if it has a value. In old releases, one line can be both.
      lists.set(heading ?? name, list);
      if (heading === undefined || value !== undefined) fields.set(name, value ?? '');
    } else if (text.startsWith(' ')) section.push(text.trimStart());
  }
  return { objects, sections };
}

export function hasInterfacesSection(output: string): boolean {
  return output.includes(interfaceHeading);
}

/**
 * True if Keepalived's VRRP dump is complete, that is, a normal log message follows its last section (the interfaces).
 * Without a VRRP instance no such message comes, so the heading of that section is enough.
 */
export function isVrrpDumpComplete(output: string): boolean {
  const start = output.indexOf(interfaceHeading);
  if (start < 0) return false;
  if (!output.includes('------< VRRP Topology >------')) return true;
  // Drop the last line, because Keepalived may not have finished writing it.
  const lines = output.slice(start).split('\n').slice(1, -1);
  // Look only for messages about instances or their sockets, which come after the dump. Other messages prove nothing,
  // because Keepalived's parent process can log them in the middle of the dump.
  return lines.some(
    (line) => timestamp.test(line) && /^(?:\(|VRRP sockpool)/.test(line.replace(timestamp, '')),
  );
}

/** True if Keepalived's BFD process has finished its dump. The first log message about a session marks the end. */
export function isBfdDumpComplete(output: string): boolean {
  return /^[^\n]*\d{4}: (?:\(\S+\) |sendto\(\))/m.test(output.split('------< BFD Topology >------')[1] ?? '');
}
