import { posix } from 'node:path';
import * as ts from 'typescript/ast';
import type { SourceFile } from './project-files.ts';
import { mapSyntaxTrees } from './syntax-tree.ts';

interface Import {
  readonly from: string;
  /** A path in the project, or the name of a package. */
  readonly to: string;
  readonly typeOnly: boolean;
}

/** Lists the static and dynamic imports of the files, including their re-exports. */
export const listImports = (files: readonly SourceFile[]): Import[] =>
  mapSyntaxTrees(files, listImportsOfFile);

function listImportsOfFile(tree: ts.Node, { path }: SourceFile): Import[] {
  const found: Import[] = [];
  const recordImport = (specifier: string, typeOnly: boolean) => {
    const to = specifier.startsWith('.') ? posix.join(posix.dirname(path), specifier) : specifier;
    found.push({ from: path, to, typeOnly });
  };
  const collectImports = (node: ts.Node): void => {
    const isImport = ts.isImportDeclaration(node);
    if ((isImport || ts.isExportDeclaration(node)) && node.moduleSpecifier) {
      const clause = isImport ? node.importClause : node.exportClause;
      const whole = isImport
        ? node.importClause?.phaseModifier === ts.SyntaxKind.TypeKeyword
        : node.isTypeOnly;
      recordImport(
        (node.moduleSpecifier as ts.StringLiteral).text,
        whole === true || hasOnlyTypeSpecifiers(clause),
      );
    } else if (ts.isImportTypeNode(node) && ts.isLiteralTypeNode(node.argument)) {
      recordImport((node.argument.literal as ts.StringLiteral).text, true);
    } else if (ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword) {
      const [specifier] = node.arguments;
      if (specifier && ts.isStringLiteral(specifier)) recordImport(specifier.text, false);
    }
    node.forEachChild(collectImports);
  };
  collectImports(tree);
  return found;
}

/** True if a clause such as `{ type A, type B }` names only types, although the statement is not marked as type-only. */
function hasOnlyTypeSpecifiers(clause: ts.ImportClause | ts.NamedExportBindings | undefined): boolean {
  if (!clause) return false;
  if (ts.isImportClause(clause) && clause.name) return false;
  const names = ts.isImportClause(clause) ? clause.namedBindings : clause;
  if (!names || !(ts.isNamedImports(names) || ts.isNamedExports(names))) return false;
  return names.elements.every((element) => element.isTypeOnly);
}
