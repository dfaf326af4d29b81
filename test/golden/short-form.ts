import type { Diagnostic } from '../../grammar/source/diagnostic.ts';
import type { Plan, PlanFile } from '../../src/plan/plan.ts';
import { quoteText } from '../../src/shell/quote-text.ts';
import { agentText } from '../../templates/agents/index.ts';

/**
 * Regex replacements that shorten the commands for expected.txt by removing text that is the same in every plan. A
 * command that becomes empty is not shown.
 */
const commandAbbreviations: readonly (readonly [RegExp, string])[] = [
  [/^pcs (host auth|cluster start|cluster enable) .*/, ''],
  [
    /^pcs cluster setup (.*?) transport knet(?: link ping_interval=200 ping_timeout=\d+ pong_count=1)+ totem (token=\d+) token_coefficient=0 --enable$/,
    'cluster $1 $2',
  ],
  [/^pcs property set --force transition-delay=100ms$/, ''],
  [/ dc-deadtime=3s/, ''],
  [/^pcs property set stonith-enabled=false no-quorum-policy=ignore$/, ''],
  // Omit the resources that monitor a network interface. Their node attributes are still visible in the location rule
  // that handles undefined attributes (`not_defined`).
  [
    /^pcs resource create interface-(\S+) (?:ocf:kp2pcm:track interface=\1 name=kp_interface_\S+ op monitor interval=30s timeout=20s meta failure-timeout=60s|ocf:heartbeat:ethmonitor interface=\1 name=ethmonitor_\S+ link_status_only=true repeat_count=1 op monitor interval=3s timeout=20s) clone$/,
    '',
  ],
  [
    /^pcs constraint location \S+ rule id=\S+ constraint-id=\S+ score=-INFINITY (?:kp_interface_\S+ eq 1|ethmonitor_\S+ eq 0)(?: and #uname eq \S+)?$/,
    '',
  ],
  // The orders of a group show that it waits for a returning link.
  [
    /^pcs resource create link-wait ocf:heartbeat:Delay startdelay=2 stopdelay=0 mondelay=0 op monitor interval=60s timeout=20s clone$/,
    '',
  ],
  [
    /^pcs constraint order start link-wait-clone 'then' (\w+ \S+) kind=Optional symmetrical=false id=\S+$/,
    'link-wait: $1',
  ],
  [/ or not_defined /g, ' '],
  // Omit the clone commands, because the tests in test/laws check that every primitive is in a group or a clone.
  [/^pcs resource clone \S+ meta interleave=true$/, ''],
  [/ clone$/, ''],
  [/^pcs resource meta \S+ resource-stickiness=0 failure-timeout=60s$/, ''],
  [/(?<=^pcs resource meta .*) failure-timeout=60s$/, ''],
  [/ ocf:kp2pcm:vip (.*) op monitor interval=30s timeout=20s meta allow-migrate=true$/, ' migrating $1'],
  [/ op monitor interval=(?:10|30)s timeout=20s$/, ''],
  [/^(pcs constraint .*) id=\S+( constraint-id=\S+)?/, '$1'],
  // Shorten the XML of cibadmin commands. A plan uses cibadmin where pcs lacks the syntax or is too slow.
  [/^cibadmin .* --xml-text '(?:<resources>\n)?/, ''],
  [/<operations>.*?<\/operations>|\n<\/resources>/g, ''],
  [/<instance_attributes id="\S+-on-node-.*? operation="eq" value="(.*?)"\/><\/rule>/, ' on $1:'],
  [/<primitive id="(.*?)" class="ocf" provider="(.*?)" type="(.*?)">/g, 'create $1 $2:$3'],
  [/<primitive id="(.*?)">/, '$1'],
  [/<nvpair id=".*?" name="(.*?)" value="(.*?)"\/>/g, ' $1=$2'],
  [/<\/?\w+[^<>]*>'?/g, ''],
  [/ op (?=\w+ (?:interval|timeout)=)(\w+) /g, ' $1:'],
  [/ ocf:(heartbeat:)?/, ' '],
  [/^pcs (constraint location |constraint |resource )?/, ''],
];

function abbreviateCommand(argv: readonly string[]): string {
  const words = argv.map((word) => (word === '#uname' ? word : quoteText(word)));
  return commandAbbreviations.reduce((text, [from, to]) => text.replace(from, to), words.join(' '));
}

/**
 * Takes pairs of a text and a location (a file position or a node), and returns one line for each distinct text. The
 * line shows the text followed by all of its locations.
 */
function mergeEqualLines(lines: readonly (readonly [string, string])[]): string[] {
  const places = new Map<string, Set<string>>();
  for (const [text, place] of lines) places.set(text, (places.get(text) ?? new Set()).add(place));
  return [...places].map(([text, all]) => [text, [...all].join(', ')].filter(Boolean).join('  '));
}

/**
 * Lists the code, severity and locations of each message. KP303 (no fencing) is omitted, because almost every plan has
 * it.
 */
function formatDiagnosticLines(diagnostics: readonly Diagnostic[]): string[] {
  const shown = diagnostics.filter(({ code }) => code !== 'KP303');
  return mergeEqualLines(
    shown.map(({ code, severity, at }) => [`${code} ${severity}`, at ? `${at.file}:${at.line}` : '']),
  );
}

const usualOutcomes = ['exact', 'equivalent', 'not-needed'];

function listOutcomeLines({ fates }: Plan): string[] {
  const shown = fates.filter(({ fate }) => !usualOutcomes.includes(fate));
  return mergeEqualLines(shown.map(({ fate, path, file, line }) => [`${fate} ${path}`, `${file}:${line}`]));
}

/**
 * Lists the files that the plan installs, with their contents, except for kp2pcm's resource agents. If several nodes
 * get a file at the same path, lines that were already shown for that path are left out.
 */
function formatInstalledFiles(files: readonly PlanFile[]): string[] {
  const agentTexts: readonly string[] = Object.values(agentText);
  const seen = new Set<string>();
  return files
    .filter(({ content }) => !agentTexts.includes(content))
    .flatMap(({ path, mode, node = 'all nodes', content }) => {
      const newLines = content.split('\n').filter((line) => line && !seen.has(`${path} ${line}`));
      for (const line of newLines) seen.add(`${path} ${line}`);
      return [`${path} ${mode} on ${node}`, ...newLines.map((line) => `  ${line}`)];
    });
}

/** Formats one line with the failover time after the migration (Pacemaker) and before it (Keepalived). */
function formatFailoverTimes({ cluster, instances }: Plan): string {
  const keepalivedTimes = instances.map(({ group, failoverMs }) => `${group} ${failoverMs}`);
  return `failover ${cluster.failoverMs} ms  before: ${keepalivedTimes.join(', ')}`;
}

/**
 * Summarises a translation for expected.txt. The summary lists the messages, the directives whose behaviour is not
 * fully preserved, the commands, and the files to install.
 */
export function summariseTranslation(diagnostics: readonly Diagnostic[], plan: Plan | undefined): string {
  const parts = [formatDiagnosticLines(diagnostics)];
  if (plan)
    parts.push(
      listOutcomeLines(plan),
      [
        ...plan.commands.map(({ argv }) => abbreviateCommand(argv)).filter(Boolean),
        formatFailoverTimes(plan),
      ],
      [
        ...mergeEqualLines(
          (plan.scripts ?? []).map(({ path, access, user = '', node }) => [
            `${access} ${path}${user && ` as ${user}`}`,
            node,
          ]),
        ),
        ...(plan.offers ?? []).map(({ check, agent }) => `${check} could be ${agent}`),
        ...plan.manualSteps
          // Omit the manual steps about fencing and Corosync links, because they only repeat the messages KP303 and
          // KP224.
          .filter(({ title }) => !/^(?:Decide on fencing|Give Corosync a link)/.test(title))
          .map(({ title, when }) => `${when}: ${title}`),
      ],
      formatInstalledFiles(plan.files),
    );
  return `${parts
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n')}\n`;
}
