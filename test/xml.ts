export interface XmlElement {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly children: readonly XmlElement[];
}

const comment = /<!--[\s\S]*?-->/g;
const tag = /<(\/?)([A-Za-z_][\w.-]*)((?:\s+[\w.:-]+\s*=\s*(?:"[^"]*"|'[^']*'))*)\s*(\/?)>/g;
const attribute = /([\w.:-]+)\s*=\s*(?:"([^"]*)"|'([^']*)')/g;
const namedEntities: Readonly<Record<string, string>> = { lt: '<', gt: '>', amp: '&', quot: '"', apos: "'" };

/**
 * A minimal XML parser for the output of Pacemaker's tools. It reads only elements and attributes, and ignores text.
 */
export function parseXml(text: string): XmlElement {
  const root = { name: '', attributes: {}, children: [] as XmlElement[] };
  const open: { readonly name: string; readonly children: XmlElement[] }[] = [root];
  for (const [, closes, name = '', words = '', empty] of text.replace(comment, '').matchAll(tag)) {
    if (closes) {
      const last = open.pop();
      if (last?.name !== name) throw new Error(`</${name}> closes <${last?.name}>`);
      continue;
    }
    const attributes = Object.fromEntries(
      [...words.matchAll(attribute)].map(([, key = '', a, b]) => [key, decodeXmlEntities(a ?? b ?? '')]),
    );
    const element = { name, attributes, children: [] as XmlElement[] };
    open.at(-1)?.children.push(element);
    if (!empty) open.push(element);
  }
  const [element] = root.children;
  if (!element || open.length !== 1) throw new Error('not one whole element');
  return element;
}

function decodeXmlEntities(text: string): string {
  return text.replace(/&(?:#x([0-9A-Fa-f]+)|#([0-9]+)|(\w+));/g, (whole, hex, decimal, name) => {
    if (hex) return String.fromCodePoint(Number.parseInt(hex, 16));
    if (decimal) return String.fromCodePoint(Number(decimal));
    return namedEntities[name] ?? whole;
  });
}

/** Returns all descendants of `root` that have the given tag name, in document order. */
export function findElementsByName(root: XmlElement, name: string): XmlElement[] {
  return root.children.flatMap((child) => [
    ...(child.name === name ? [child] : []),
    ...findElementsByName(child, name),
  ]);
}

/**
 * Returns the `nvpair` names and values of a CIB element. `list` selects the child elements to read them from, such as
 * `instance_attributes` or `meta_attributes`.
 */
export function readNvpairs(element: XmlElement, list: string): Record<string, string> {
  const pairs = element.children
    .filter(({ name }) => name === list)
    .flatMap(({ children }) => children)
    .filter(({ name }) => name === 'nvpair');
  return Object.fromEntries(
    pairs.map(({ attributes }) => [attributes['name'] ?? '', attributes['value'] ?? '']),
  );
}
