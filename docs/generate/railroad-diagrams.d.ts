/** The package railroad-diagrams has no types, so this file declares the part that we use. */
declare module 'railroad-diagrams' {
  interface Item {
    toString(): string;
  }
  type Part = Item | string;
  const diagrams: {
    Diagram(...parts: Part[]): Item;
    Sequence(...parts: Part[]): Item;
    Choice(straight: number, ...parts: Part[]): Item;
    Optional(part: Part): Item;
    OneOrMore(part: Part): Item;
    ZeroOrMore(part: Part): Item;
    Terminal(text: string): Item;
    NonTerminal(text: string): Item;
  };

  export type { Item };
  export default diagrams;
}
