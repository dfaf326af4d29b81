import {
  compareText,
  type Diagnostic,
  type Finding,
  type Severity,
  type Span,
} from '../../grammar/source/diagnostic.ts';
import { escapeInvisibleCharacters, formatTerminalSafeJson } from '../shell/quote-text.ts';

const githubCommandBySeverity: Record<Severity, string> = {
  error: 'error',
  warning: 'warning',
  note: 'notice',
};

/**
 * GitHub shows at most this many annotations of each severity per step. For further ones, only the message text appears
 * in the log.
 */
const maxAnnotationsPerSeverity = 10;

/**
 * Renders each diagnostic as a GitHub workflow command, which GitHub shows as an annotation in the pull request.
 * @param pathOf This function converts the name of a source file to its path in the repository.
 */
export function renderGithubAnnotations(
  diagnostics: readonly Diagnostic[],
  pathOf: (file: string) => string = (file) => file,
): string {
  const count = { error: 0, warning: 0, note: 0 };
  const commands = diagnostics.map(({ at, code, severity, summary, detail, help }) => {
    count[severity] += 1;
    const properties: [string, string | number][] = [];
    if (at) {
      properties.push(['file', pathOf(at.file)], ['line', at.line], ['endLine', at.endLine]);
      // GitHub rejects column numbers in an annotation that spans several lines.
      if (at.endLine === at.line) properties.push(['col', at.column], ['endColumn', at.endColumn]);
    }
    properties.push(['title', `${code}: ${summary}`]);
    const place = at ? `${pathOf(at.file)}:${at.line}: ` : '';
    const isShown = count[severity] <= maxAnnotationsPerSeverity;
    const message = [
      isShown ? (detail ?? summary) : `${place}${code}: ${summary}`,
      isShown ? undefined : detail,
      help && `help: ${help}`,
    ]
      .filter((part) => part !== undefined)
      .join('\n');
    const propertyList = properties
      .map(([name, value]) => `${name}=${escapeGithubCommandProperty(`${value}`)}`)
      .join(',');
    return `::${githubCommandBySeverity[severity]} ${propertyList}::${escapeGithubCommandMessage(message)}\n`;
  });
  return commands.join('');
}

/**
 * Escapes the message of a GitHub workflow command. An unescaped line feed would end the command and let the remaining
 * text start another one.
 */
function escapeGithubCommandMessage(text: string): string {
  return escapeInvisibleCharacters(text.replaceAll('\r', '')).replaceAll('%', '%25').replaceAll('\n', '%0A');
}

function escapeGithubCommandProperty(text: string): string {
  return escapeGithubCommandMessage(text).replaceAll(':', '%3A').replaceAll(',', '%2C');
}

/**
 * The version of the JSON format for diagnostics. New fields keep the version number, but a changed meaning needs a new
 * one.
 */
const diagnosticsFormat = 'kp2pcm.diagnostics/1';

/** Renders all diagnostics as one JSON document, in the given order. No diagnostic is merged or left out. */
export function renderJson(diagnostics: readonly Diagnostic[]): string {
  const counts = countMessagesBySeverity(diagnostics);
  return formatTerminalSafeJson({
    format: diagnosticsFormat,
    counts,
    diagnostics: diagnostics.map(toJsonDiagnostic),
  });
}

export function countMessagesBySeverity(diagnostics: readonly Diagnostic[]): Record<Severity, number> {
  const counts = { error: 0, warning: 0, note: 0 };
  for (const { severity } of diagnostics) counts[severity]++;
  return counts;
}

/** Returns a diagnostic for JSON output, with its fields in a fixed order and without undefined fields. */
export function toJsonDiagnostic(diagnostic: Diagnostic): Diagnostic {
  const { code, severity, summary, detail, at, notes, help, suggestion } = diagnostic;
  return {
    code,
    severity,
    summary,
    ...(detail !== undefined && { detail }),
    ...(at !== undefined && { at }),
    notes: notes.map(({ isOnlyPlace: _, ...note }) => note),
    ...(help !== undefined && { help }),
    ...(suggestion !== undefined && { suggestion }),
  };
}

export interface SarifOptions {
  readonly version: string;
  /** The catalogue of all kp2pcm messages. Each message code that was actually reported becomes a SARIF rule. */
  readonly findings: readonly Finding[];
  /** Converts the file name that a message shows, such as lb1.conf, to the path in the user's git repository. */
  readonly pathOf?: (file: string) => string;
  /**
   * The file to which messages without a source position are attached, because GitHub rejects results without a
   * location.
   */
  readonly mainFile?: string | undefined;
  /** Replaces `mainFile` for single messages, if the log is about several clusters. */
  readonly fileByMessage?: ReadonlyMap<Diagnostic, string> | undefined;
}

/** Renders the diagnostics as a SARIF 2.1.0 log for code scanning services. */
export function renderSarif(
  diagnostics: readonly Diagnostic[],
  { version, findings, pathOf = (file) => file, mainFile, fileByMessage }: SarifOptions,
): string {
  const codes = [...new Set(diagnostics.map(({ code }) => code))].sort(compareText);
  const rules = codes.map((id) => {
    const finding = findings.find(({ code }) => code === id);
    if (!finding) return { id };
    return {
      id,
      shortDescription: toSarifMessage(finding.title),
      fullDescription: toSarifMessage(finding.explanation),
      help: toSarifMessage(finding.explanation),
      defaultConfiguration: { level: finding.severity },
    };
  });
  const results = diagnostics.map((diagnostic) => ({
    ruleId: diagnostic.code,
    ruleIndex: codes.indexOf(diagnostic.code),
    ...toSarifResult(diagnostic, pathOf, fileByMessage?.get(diagnostic) ?? mainFile),
  }));
  return formatTerminalSafeJson({
    $schema: 'https://json.schemastore.org/sarif-2.1.0.json',
    version: '2.1.0',
    runs: [{ tool: { driver: { name: 'kp2pcm', version, rules } }, columnKind: 'utf16CodeUnits', results }],
  });
}

/** A single brace would begin or end a placeholder (SARIF 2.1.0, section 3.11.5). */
const toSarifMessage = (text: string): { text: string } => ({ text: text.replace(/[{}]/g, '$&$&') });

function toSarifResult(
  { at, severity, summary, detail, help, notes, suggestion }: Diagnostic,
  pathOf: (file: string) => string,
  mainFile?: string,
) {
  const artifactLocation = ({ file }: Span) => ({ uri: toUriReference(pathOf(file)) });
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
    note.at ? { id, message: toSarifMessage(note.text), ...locationOf(note.at) } : [],
  );
  return {
    level: severity,
    message: toSarifMessage(text),
    locations: place ? [locationOf(place)] : [],
    // Without related locations, the field is set to undefined, so that JSON.stringify omits it.
    relatedLocations: related.length > 0 ? related : undefined,
    fixes: suggestion && [
      {
        description: toSarifMessage(`write ${suggestion.text}`),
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
 * Converts a path to a URI reference by escaping each segment. Lone surrogates are replaced first, because
 * encodeURIComponent throws on them.
 */
function toUriReference(path: string): string {
  const wellFormedPath = path.replace(/\p{Surrogate}/gu, '\ufffd');
  return wellFormedPath.split('/').map(encodeURIComponent).join('/');
}
