// This file runs checks of preflight on a node, so that the verdict knows what migrate.sh will refuse.
import { compareText } from '../../grammar/source/diagnostic.ts';
import { scriptParts } from '../../templates/scripts/index.ts';
import type { NodeConfiguration } from '../keepalived/node-configuration.ts';
import type { PossibleStop, PreflightFacts } from '../keepalived/node-facts.ts';
import { listExecutedFiles } from '../keepalived/services/script-files.ts';
import { quoteText } from '../shell/quote-text.ts';
import type { NamedService } from './named-units.ts';
import checks from './preflight-checks.sh?raw';

const shellFunction = /^(\w+)\(\) \{(?:.*; \}(?: +#.*)?|[\s\S]*?^\})$/gm;

const indexFunctions = (code: string): Map<string, string> =>
  new Map([...code.matchAll(shellFunction)].map(([text, name = '']) => [name, text]));

/** Returns preflight-checks.sh with all functions of the scripts that it needs. */
function assembleChecks(): string {
  const [own, available] = [indexFunctions(checks), indexFunctions(Object.values(scriptParts).join('\n'))];
  const texts = new Set([checks]);
  // The loop also visits the texts that it adds.
  for (const text of texts)
    for (const name of text.match(
      /\b(?:node_\w+|report_systemd_unit_problem|is_cluster_created_by_migration)\b/g,
    ) ?? [])
      if (!own.has(name)) texts.add(available.get(name) ?? '');
  return [...texts].join('\n');
}

/** Only the files that the node has and the names of programs are checked, because any other word may be a secret. */
function listFileChecks(
  { scripts, instances, syncGroups, globals }: NodeConfiguration,
  presentFiles: ReadonlySet<string>,
): string[][] {
  const notifyScripts = [...instances, ...syncGroups].flatMap((owner) => owner.notifyScripts);
  return [...scripts, ...notifyScripts].flatMap(({ argv, user }) =>
    listExecutedFiles(argv)
      .filter(({ path }) =>
        presentFiles.has(path) ? !/\s/.test(path) : path === argv[0] && /^\w[\w.-]*$/.test(path),
      )
      .map(({ path, access }) => [
        ...['check_file', user?.user ?? '', user?.group ?? '', access, path],
        ...(globals.hasScriptSecurity && path === argv[0] ? ['must-be-safe'] : []),
      ]),
  );
}

function listVipChecks({ instances }: NodeConfiguration): string[][] {
  return instances.flatMap((instance) =>
    instance.addresses.flatMap(({ address, prefixLength, device = instance.interface.value }) =>
      device === 'lo'
        ? []
        : [
            ['check_vip', address.text],
            ['check_place', address.text, instance.virtualInterface ? '' : (device ?? ''), `${prefixLength}`],
          ],
    ),
  );
}

function listRouteChecks({ instances }: NodeConfiguration): string[][] {
  return instances
    .flatMap(({ virtualRoutes }) => virtualRoutes)
    .flatMap(({ family, destination: { address, prefixLength }, table }) =>
      address
        ? [['check_route', family === 'ipv6' ? 'ip6' : 'ip4', address.text, `${prefixLength}`, `${table}`]]
        : [],
    );
}

const maxStops = 200;

/** Returns undefined if the node is already migrated, or gives no valid answer. */
export async function askForStops(
  configuration: NodeConfiguration,
  services: readonly NamedService[],
  presentFiles: ReadonlySet<string>,
  ask: (code: string) => Promise<readonly string[]>,
): Promise<PreflightFacts | undefined> {
  const calls = [
    ...listVipChecks(configuration),
    ...listRouteChecks(configuration),
    ...listFileChecks(configuration, presentFiles),
    ...services.map(({ unit }) => ['check_unit', unit]),
  ].map((words) => words.map(quoteText).join(' '));
  // The subshell keeps these functions apart from those of node-functions.sh.
  const code = ['(', assembleChecks(), 'check_host || exit', ...new Set(calls), ') 2>/dev/null'];
  const lines = (await ask(code.join('\n'))).map((line) => line.slice(0, 1000).replace(/\p{C}/gu, '?'));
  if (!lines.includes('checked')) return undefined;
  const findValue = (key: string): string | undefined =>
    lines.find((line) => line.startsWith(`${key} `))?.slice(key.length + 1) || undefined;
  const stops = [...new Set(lines)].sort(compareText).flatMap((line): PossibleStop | [] => {
    const [, kind, subject, text] = /^stop (\w+) (\S+) (.+)$/.exec(line) ?? [];
    return kind && text ? { kind, subject: subject === '-' ? undefined : subject, text } : [];
  });
  return { releases: findValue('releases'), cluster: findValue('cluster'), stops: stops.slice(0, maxStops) };
}
