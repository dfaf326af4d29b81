/** A template, precompiled by build/precompile.mjs, with the partials that it includes. */
declare module '*.hbs' {
  interface CompiledTemplate {
    readonly main: TemplateSpecification;
    readonly partials: Readonly<Record<string, CompiledTemplate>>;
  }
  const template: CompiledTemplate;
  export default template;
}

/** The checksum of the script code, computed by build/precompile.mjs. */
declare module '*.checksum' {
  const checksum: string;
  export default checksum;
}

declare module '*/precompile.mjs' {
  export function computeScriptCodeChecksum(directory: string): string;
}

/** The unchanged text of a file. */
declare module '*?raw' {
  const text: string;
  export default text;
}

/** The runtime part of Handlebars. The package's own declaration for it is empty. */
declare module 'handlebars/runtime.js' {
  import Handlebars from 'handlebars';
  export default Handlebars;
}

declare module '*/build-page.mjs' {
  export function buildPage(folder: string): Promise<import('esbuild').Metafile>;
}

declare module '*/esbuild-plugin.mjs' {
  export function templatesForEsbuild(): import('esbuild').Plugin;
}
