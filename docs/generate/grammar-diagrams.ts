import type { ISerializedGast } from 'chevrotain';
import railroad, { type Item } from 'railroad-diagrams';
import { KeepalivedParser } from '../../grammar/parse.ts';

type Part = ISerializedGast & { readonly name?: string };

/** Returns a railroad diagram in SVG for each rule of the parser, by rule name. */
export function generateGrammarDiagrams(): ReadonlyMap<string, string> {
  const rules: readonly Part[] = new KeepalivedParser(false).getSerializedGastProductions();
  return new Map(
    rules.map((rule) => [
      rule.name ?? '',
      toSvgFile(rule.name ?? '', railroad.Diagram(...convertChildrenToDiagramItems(rule))),
    ]),
  );
}

function convertChildrenToDiagramItems({ definition }: ISerializedGast): Item[] {
  return (definition ?? []).map((part: Part) => toDiagramItem(part));
}

function toDiagramItem(part: Part): Item {
  const buildChildSequence = () => railroad.Sequence(...convertChildrenToDiagramItems(part));
  switch (part.type) {
    case 'NonTerminal':
      return railroad.NonTerminal(part.name ?? '');
    case 'Terminal':
      return railroad.Terminal(part.name ?? '');
    case 'Option':
      return railroad.Optional(buildChildSequence());
    case 'Repetition':
      return railroad.ZeroOrMore(buildChildSequence());
    case 'RepetitionMandatory':
      return railroad.OneOrMore(buildChildSequence());
    case 'Alternation':
      return railroad.Choice(0, ...convertChildrenToDiagramItems(part));
    case 'Alternative':
      return buildChildSequence();
    default:
      throw new RangeError(`no diagram for ${part.type}`);
  }
}

/** The CSS of the railroad diagrams. The colours are legible on both light and dark pages. */
const style = `svg { background: #fff }
path { stroke: #555; stroke-width: 2; fill: none }
rect { stroke: #555; stroke-width: 2; fill: #eef4fb }
text { font: 14px monospace; text-anchor: middle; fill: #111 }`;

/** Returns a diagram as a standalone SVG file, with the XML namespace and the style included. */
function toSvgFile(name: string, diagram: Item): string {
  const svg = diagram.toString().replace('<svg ', '<svg xmlns="http://www.w3.org/2000/svg" ');
  const head = `<title>${name}</title>\n<style>\n${style}\n</style>`;
  return `${svg.replace(/>/, `>\n${head}`).trim()}\n`;
}
