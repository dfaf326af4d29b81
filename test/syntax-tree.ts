import type { SourceFile } from 'typescript/ast';
import { API } from 'typescript/sync';

/** Parses TypeScript or JavaScript files. The compiler runs as another process, so one call should get all files. */
export function mapSyntaxTrees<File extends { readonly path: string; readonly text: string }, Result>(
  files: readonly File[],
  examine: (tree: SourceFile, file: File) => readonly Result[],
): Result[] {
  const compiler = new API();
  try {
    return files.flatMap((file) => examine(compiler.createSourceFile(file.path, file.text).sourceFile, file));
  } finally {
    compiler.close();
  }
}
