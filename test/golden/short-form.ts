import type { Diagnostic } from '../../grammar/source/diagnostic.ts';
import type { Plan, PlanFile } from '../../src/plan/plan.ts';
import { quoteText } from '../../src/shell/quote-text.ts';
import { agentText } from '../../templates/agents/index.ts';

/** Replacements that shorten a command by removing what every plan has. A command that becomes empty is not shown. */
const shorter: readonly (readonly [RegExp, string])[] = [
  [/^pcs (host auth|cluster start|cluster enable) .*/, ''],
  [
    /^pcs cluster setup (.*?) transport knet(?: link ping_interval=200 ping_timeout=\d+ pong_count=1)+ totem (token=\d+) token_coefficient=0 --enable$/,
    'cluster $1 $2',
  ],
  [/^pcs property set --force transition-delay=100ms$/, ''],
  [/ dc-deadtime=3s/, ''],
  [/^pcs property set stonith-enabled=false no-quorum-policy=ignore$/, ''],
  // Link monitors can be omitted, because their attribute also appears in the rule for checks that have not reported.
  [
    /^pcs resource create interface-(\S+) (?:ocf:kp2pcm:track interface=\1 name=kp_interface_\S+ op monitor interval=30s timeout=20s meta failure-timeout=60s|ocf:heartbeat:ethmonitor interface=\1 name=ethmonitor_\S+ link_status_only=true repeat_count=1 op monitor interval=3s timeout=20s) clone$/,
    '',
  ],
  [
    /^pcs constraint location \S+ rule id=\S+ constraint-id=\S+ score=-INFINITY (?:kp_interface_\S+ eq 1|ethmonitor_\S+ eq 0)(?: and #uname eq \S+)?$/,
    '',
  ],
  [/ or not_defined /g, ' '],
  // Clone commands can be omitted, because test/laws checks that every primitive is in a group or a clone.
  [/^pcs resource clone \S+ meta interleave=true$/, ''],
  [/ clone$/, ''],
  [/^pcs resource meta \S+ resource-stickiness=0 migration-threshold=3 failure-timeout=60s$/, ''],
  [/ migration-threshold=3 failure-timeout=60s$/, ''],
  [/ ocf:kp2pcm:vip (.*) op monitor interval=30s timeout=20s meta allow-migrate=true$/, ' migrating $1'],
  [/ op monitor interval=(?:10|30)s timeout=20s$/, ''],
  [/^(pcs constraint .*) id=\S+( constraint-id=\S+)?/, '$1'],
  // These patterns shorten the XML of cibadmin commands, which are used where pcs lacks the syntax or is too slow.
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

function shortCommand(argv: readonly string[]): string {
  const words = argv.map((word) => (word === '#uname' ? word : quoteText(word)));
  return shorter.reduce((text, [from, to]) => text.replace(from, to), words.join(' '));
}

/** Merges lines that have the same text into one line that lists all of their locations or nodes. */
function mergeEqualLines(lines: readonly (readonly [string, string])[]): string[] {
  const places = new Map<string, Set<string>>();
  for (const [text, place] of lines) places.set(text, (places.get(text) ?? new Set()).add(place));
  return [...places].map(([text, all]) => [text, [...all].join(', ')].filter(Boolean).join('  '));
}

/**
 * Lists the code, severity and locations of each message. KP303 (no fencing) is omitted, because almost every plan has
 * it.
 */
function messageLines(diagnostics: readonly Diagnostic[]): string[] {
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
 * Lists the plan-specific files with their contents. If several nodes get the same path, a repeated line is shown once.
 */
function fileLines(files: readonly PlanFile[]): string[] {
  const shipped: readonly string[] = Object.values(agentText);
  const seen = new Set<string>();
  return files
    .filter(({ content }) => !shipped.includes(content))
    .flatMap(({ path, mode, node = 'all nodes', content }) => {
      const fresh = content.split('\n').filter((line) => line && !seen.has(`${path} ${line}`));
      for (const line of fresh) seen.add(`${path} ${line}`);
      return [`${path} ${mode} on ${node}`, ...fresh.map((line) => `  ${line}`)];
    });
}

/** Formats the failover times with Pacemaker and with Keepalived. */
function failoverLine({ cluster, instances }: Plan): string {
  const before = instances.map(({ group, failoverMs }) => `${group} ${failoverMs}`);
  return `failover ${cluster.failoverMs} ms  before: ${before.join(', ')}`;
}

/**
 * Summarises a translation for expected.txt: its messages, its directives that lose behaviour, its commands and its
 * files.
 */
export function shortForm(diagnostics: readonly Diagnostic[], plan: Plan | undefined): string {
  const parts = [messageLines(diagnostics)];
  if (plan)
    parts.push(
      listOutcomeLines(plan),
      [...plan.commands.map(({ argv }) => shortCommand(argv)).filter(Boolean), failoverLine(plan)],
      [
        ...mergeEqualLines(
          (plan.scripts ?? []).map(({ path, access, user = '', node }) => [
            `${access} ${path}${user && ` as ${user}`}`,
            node,
          ]),
        ),
        ...(plan.offers ?? []).map(({ check, agent, host = '' }) =>
          `${check} could be ${agent} ${host}`.trim(),
        ),
        ...plan.manualSteps
          // These two manual steps are omitted, because the messages KP303 and KP224 already represent them.
          .filter(({ title }) => !/^(?:Decide on fencing|Give Corosync a link)/.test(title))
          .map(({ title, when }) => `${when}: ${title}`),
      ],
      fileLines(plan.files),
    );
  return `${parts
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n')}\n`;
}
