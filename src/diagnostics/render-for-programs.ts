import {
  compareText,
  type Diagnostic,
  type Finding,
  type Severity,
  type Span,
} from '../../grammar/source/diagnostic.ts';
import { visibleJson, visibleText } from '../shell/quote-text.ts';

const commandOf: Record<Severity, string> = { error: 'error', warning: 'warning', note: 'notice' };

/** So many annotations of a kind GitHub shows for each step. Of the others only the message is seen, in the step's log. */
const shownOfKind = 10;

/**
 * One GitHub workflow command per diagnostic, which becomes an annotation of the pull request's file.
 * `pathOf` turns a source's name into its path in the repository.
 */
export function renderGithub(
  diagnostics: readonly Diagnostic[],
  pathOf: (file: string) => string = (file) => file,
): string {
  const count = { error: 0, warning: 0, note: 0 };
  const commands = diagnostics.map(({ at, code, severity, summary, detail, help }) => {
    count[severity] += 1;
    const properties: [string, string | number][] = [];
    if (at) {
      properties.push(['file', pathOf(at.file)], ['line', at.line], ['endLine', at.endLine]);
      // GitHub refuses columns for an annotation of several lines.
      if (at.endLine === at.line) properties.push(['col', at.column], ['endColumn', at.endColumn]);
    }
    properties.push(['title', `${code}: ${summary}`]);
    const place = at ? `${pathOf(at.file)}:${at.line}: ` : '';
    const isShown = count[severity] <= shownOfKind;
    const message = [
      isShown ? (detail ?? summary) : `${place}${code}: ${summary}`,
      isShown ? undefined : detail,
      help && `help: ${help}`,
    ]
      .filter((part) => part !== undefined)
      .join('\n');
    const written = properties.map(([name, value]) => `${name}=${escapeProperty(`${value}`)}`).join(',');
    return `::${commandOf[severity]} ${written}::${escapeData(message)}\n`;
  });
  return commands.join('');
}

/** A line feed would end the command, and the rest of the text could then start another one. */
function escapeData(text: string): string {
  return visibleText(text.replaceAll('\r', '')).replaceAll('%', '%25').replaceAll('\n', '%0A');
}

function escapeProperty(text: string): string {
  return escapeData(text).replaceAll(':', '%3A').replaceAll(',', '%2C');
}

/** The version of the JSON shape. Fields may be added under one number; a change of meaning takes the next. */
export const diagnosticsFormat = 'kp2pcm.diagnostics/1';

/** All diagnostics, in the order given, as one JSON document with a final newline. Nothing is merged or left out. */
export function renderJson(diagnostics: readonly Diagnostic[]): string {
  const counts = countSeverities(diagnostics);
  return visibleJson({ format: diagnosticsFormat, counts, diagnostics: diagnostics.map(plainDiagnostic) });
}

export function countSeverities(diagnostics: readonly Diagnostic[]): Record<Severity, number> {
  const counts = { error: 0, warning: 0, note: 0 };
  for (const { severity } of diagnostics) counts[severity]++;
  return counts;
}

/** A diagnostic in JSON: its fields in a fixed order, without empty ones. */
export function plainDiagnostic(diagnostic: Diagnostic): Diagnostic {
  const { code, severity, summary, detail, at, notes, help, suggestion } = diagnostic;
  return {
    code,
    severity,
    summary,
    ...(detail !== undefined && { detail }),
    ...(at !== undefined && { at }),
    notes,
    ...(help !== undefined && { help }),
    ...(suggestion !== undefined && { suggestion }),
  };
}

export interface SarifOptions {
  readonly version: string;
  /** Every known finding; those that occur become the run's rules. */
  readonly findings: readonly Finding[];
  /** Turns a source's name into its path in the repository. */
  readonly pathOf?: (file: string) => string;
  /** Where a message about no line is shown: GitHub refuses a result without a place. */
  readonly mainFile?: string | undefined;
}

/** The diagnostics as a SARIF 2.1.0 log, which code scanning services read; with a final newline. */
export function renderSarif(
  diagnostics: readonly Diagnostic[],
  { version, findings, pathOf = (file) => file, mainFile }: SarifOptions,
): string {
  const codes = [...new Set(diagnostics.map(({ code }) => code))].sort(compareText);
  const rules = codes.map((id) => {
    const finding = findings.find(({ code }) => code === id);
    if (!finding) return { id };
    return {
      id,
      shortDescription: { text: finding.title },
      fullDescription: { text: finding.explanation },
      help: { text: finding.explanation },
      defaultConfiguration: { level: finding.severity },
    };
  });
  const results = diagnostics.map((diagnostic) => ({
    ruleId: diagnostic.code,
    ruleIndex: codes.indexOf(diagnostic.code),
    ...resultOf(diagnostic, pathOf, mainFile),
  }));
  return visibleJson({
    $schema: 'https://json.schemastore.org/sarif-2.1.0.json',
    version: '2.1.0',
    runs: [{ tool: { driver: { name: 'kp2pcm', version, rules } }, columnKind: 'utf16CodeUnits', results }],
  });
}

function resultOf(
  { at, severity, summary, detail, help, notes, suggestion }: Diagnostic,
  pathOf: (file: string) => string,
  mainFile?: string,
) {
  const artifactLocation = ({ file }: Span) => ({ uri: uriOf(pathOf(file)) });
  const regionOf = ({ line, column, endLine, endColumn }: Span) => ({
    startLine: line,
    startColumn: column,
    endLine,
    endColumn,
  });
  const locationOf = (span: Span) => ({
    physicalLocation: { artifactLocation: artifactLocation(span), region: regionOf(span) },
  });
  const place = at ?? (mainFile && { file: mainFile, line: 1, column: 1, endLine: 1, endColumn: 1 });
  const text = [summary, detail, help && `help: ${help}`].filter((part) => part !== undefined).join('\n');
  const related = notes.flatMap((note, id) =>
    note.at ? { id, message: { text: note.text }, ...locationOf(note.at) } : [],
  );
  return {
    level: severity,
    message: { text },
    locations: place ? [locationOf(place)] : [],
    // JSON leaves out what is undefined.
    relatedLocations: related.length > 0 ? related : undefined,
    fixes: suggestion && [
      {
        description: { text: `write ${suggestion.text}` },
        artifactChanges: [
          {
            artifactLocation: artifactLocation(suggestion.at),
            replacements: [
              { deletedRegion: regionOf(suggestion.at), insertedContent: { text: suggestion.text } },
            ],
          },
        ],
      },
    ],
  };
}

/**
 * A path as a URI reference: everything but the slashes is escaped where URIs need it. A lone surrogate has no UTF-8 form, and
 * encodeURIComponent throws on it.
 */
function uriOf(path: string): string {
  const whole = path.replace(/\p{Surrogate}/gu, '\ufffd');
  return whole.split('/').map(encodeURIComponent).join('/');
}
