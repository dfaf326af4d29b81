// These tests run the functions of migrate.sh and an agent on one node, which has its own /etc/keepalived and /var/lib.
import { describe, expect, it } from 'vitest';
import type { Release } from '../../../grammar/source/release.ts';
import { parseScriptLine } from '../../../src/keepalived/tracking/vrrp-script.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { quoteText } from '../../../src/shell/quote-text.ts';
import { agentText, runWithSecretsText } from '../../../templates/agents/index.ts';
import { renderEveryKindOfCommand } from '../../keepalived/commands-with-secrets.ts';
import { planNodes } from '../../memory-tree.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { renderVrrpInstance, renderVrrpPair } from '../../vrrp-instance.ts';
import { runIsolatedScript, splitOutput } from '../isolated-script.ts';

const writeConfiguration = (text: string) => `printf %s ${quoteText(text)} >/etc/keepalived/keepalived.conf`;

/** /run/record writes each of its arguments after the first, and a NUL character, into /run/arguments. */
function runOnNode(plan: Plan, code: string, { node = 'lb1', release = '2.2.7' } = {}): string {
  return runIsolatedScript(
    plan,
    'migrate.sh',
    `mount -t tmpfs none /var/lib; mount -t tmpfs none /etc/keepalived
    mkdir /run/bin; PATH=/run/bin:$PATH
    add_program() { printf '#!/bin/sh\\n%s\\n' "$2" >"$1"; chmod 755 "$1"; }
    add_program /run/bin/keepalived 'echo "Keepalived v${release} (01/01,2024)" >&2'
    add_program /run/bin/systemctl 'echo MainPID=0'
    add_program /run/record 'shift; printf "%s\\0" "$@" >>/run/arguments; echo "$@"'
    install -m 666 /dev/null /run/arguments
    read_plan; cache_shell_functions_for_nodes
    this_node=${node} nodes=(${node}) reachable_nodes=(${node})
    { ${code}
    } 2>&1`,
  );
}

const withCheck = (line: string) => ({
  before: `vrrp_script c {\n${line}\nuser nobody\n}\n`,
  lines: 'track_script {\nc\n}',
});
const planCheck = (line: string): Plan => planNodes(renderVrrpPair(withCheck(line))).plan;
const writeCheck = (line: string): string => writeConfiguration(renderVrrpInstance(withCheck(line)));
const plainLine = 'script "/run/record --password Quince end"';

const runAgent = `printf %s ${quoteText(agentText['track-script'])} >/run/track-script
  for program in attrd_updater pidof; do add_program /run/bin/$program true; done
  add_program /run/bin/logger 'echo "$*" >>/run/journal'
  HA_RSCTMP=/run/states OCF_RESOURCE_INSTANCE=c OCF_RESKEY_CRM_meta_on_node=lb1 OCF_RESKEY_name=c OCF_RESKEY_user=nobody \\
    OCF_RESKEY_command=\${parameter_of["check-c command"]} sh /run/track-script adopt`;

describe.skipIf(!requireRoot('namespaces') || !requireTool('keepalived'))('the secret of a command', () => {
  const spellings = [
    "'a  b&c$1 `id` <x>;'",
    String.raw`a\\\\b\\'c\\042d`,
    String.raw`'ü#!{\\t}\\x41\\101\\cA\\n'`,
    "*'?'[a]",
    String.raw`'a\"b#c'`,
  ];

  it.each(['2.2.7', '2.3.3'] as const)(
    'reaches the trial and the agent byte for byte, as Keepalived %s passes it',
    (release: Release) => {
      const lines = spellings.map((spelling) => `script "/run/record --password ${spelling} end"`);
      // Since 2.3.2, Keepalived resolves escapes only once.
      const written = lines.map((line) => (release === '2.2.7' ? line : line.replaceAll('\\\\', '\\')));
      const code = written.map(
        (line) =>
          `${writeCheck(line)}; try_check_script check-c lb1; store_secrets_of_commands; ${runAgent} >/dev/null`,
      );
      const output = runOnNode(planCheck(plainLine), `${code.join('\n')}\ncat /run/arguments`, { release });
      const expected = written.map((line) =>
        `${parseScriptLine(line, release).argv.slice(2).join('\0')}\0`.repeat(2),
      );
      expect(expected.join('').match(/\0end\0/g)).toHaveLength(10);
      expect(output).toBe(expected.join(''));
    },
  );

  it('is found after a line that cannot be resolved, and in a definition of several lines', () => {
    const before = `debug \${_RANDOM}\n$CHECK= \\\nvrrp_script c { \\\n${plainLine} \\\n}\n$CHECK\n`;
    const code = `${writeConfiguration(renderVrrpInstance({ before }))}; store_secrets_of_commands; cat /var/lib/kp2pcm/secrets/*`;
    expect(runOnNode(planCheck(plainLine), code)).toBe('Quince\n');
  });

  it('is stored for root alone, follows a change of the file, and stays if the file loses it', () => {
    const show = 'check_secrets_of_commands; store_secrets_of_commands; cat /var/lib/kp2pcm/secrets/*';
    const files = [
      plainLine,
      plainLine.replace('Quince', 'Medlar'),
      'script /bin/true',
      plainLine.replace('Quince', 'KP2PCM_MASKED'),
    ];
    const code = `${files.map((line) => `${writeCheck(line)}; ${show}`).join('\n')}\nstat -c %a /var/lib/kp2pcm/secrets{,/*}`;
    expect(runOnNode(planCheck(plainLine), code)).toBe('Quince\nMedlar\nMedlar\nMedlar\n700\n600\n');
  });

  it('stops preflight if the node has another command, and nothing is stored or run', () => {
    const code = `${writeCheck(plainLine.replace('end', 'other'))}; check_secrets_of_commands; try_check_script check-c lb1
      echo "$problems"; ls /var/lib; cat /run/arguments`;
    expect(runOnNode(planCheck(plainLine), code)).toMatch(
      /^!! lb1: keepalived.conf lacks the command that the plan has for 'vrrp_script c > script', .*\n1\n$/,
    );
  });

  it('is not replaced by its placeholder if its file is missing', () => {
    const code = `${runAgent}; echo ---; cat /run/journal; echo ---; cat /run/arguments; echo ---
      report_failed_check() { echo "$*"; }; report_missing_secret_files; echo ---; (stop_without_stored_secrets) || true`;
    expect(splitOutput(runOnNode(planCheck(plainLine), code))).toEqual([
      'absent\n',
      expect.stringContaining('its password is missing. Run migrate.sh again'),
      '',
      expect.stringMatching(/^\/var\/lib\/kp2pcm\/secrets\/\w+ on lb1 is missing/),
      expect.stringContaining('Run the prepare step first'),
    ]);
  });

  it('is found on a node whose file was not given, in an instance of another name', () => {
    const lines = 'notify_master "/run/record --token Quince"';
    const { plan } = planNodes({ lb1: renderVrrpInstance({ lines }) });
    const peer = renderVrrpInstance({ name: 'OTHER', lines: lines.replace('Quince', 'Medlar') });
    const code = `${writeConfiguration(peer)}; store_secrets_of_commands; cat /var/lib/kp2pcm/secrets/*`;
    expect(runOnNode(plan, code, { node: plan.nodes[1]?.name ?? '' })).toBe('Medlar\n');
  });

  it('is compared with the plan of kp2pcm 1.0.0, and not with its fixed code', () => {
    const earlier =
      "'command=/run/record --password '\\''Quince &1'\\'' end'\n# Below this line\nQuince Medlar\n";
    const compare = (secret: string) =>
      `${writeCheck(plainLine.replace('Quince', `'${secret}'`))}; compare_secrets_with_earlier_plan; echo ---`;
    const code = `mkdir scripts; printf %s ${quoteText(earlier)} >scripts/migrate.sh; changing=yes newest[directory]=$PWD
      ${compare('Quince &1')}; ${compare('Quince Medlar')}`;
    expect(splitOutput(runOnNode(planCheck(plainLine), code))).toEqual([
      '',
      expect.stringContaining("a password for 'vrrp_script c > script' that the cluster does not use"),
      '',
    ]);
  });

  describe('of a load balancer', () => {
    const masked = (priority: number) => renderEveryKindOfCommand('KP2PCM_MASKED', priority);
    const { plan } = planNodes({ lb1: masked(150), lb2: masked(100) });
    const file = '/etc/keepalived/keepalived-checker.conf';
    const install = `${writeConfiguration(renderEveryKindOfCommand('Quince&1', 150))}; store_secrets_of_commands
      eval "real_$(declare -f install_file)"
      (install_file() { if [[ "$1 \${3:-}" == '${file} lb1' ]]; then real_install_file "$@"; fi; }; install_plan_files)`;

    it('is in the file of the checker as the node spells it', () => {
      expect(
        runOnNode(plan, `${install}; grep -e Quince -e SECRET_ ${file} | sed 's/^ *//'`).split('\n'),
      ).toEqual([
        'notify_fifo_script "/opt/read --token=Quince&1"',
        'quorum_down "/opt/page --token Quince&1" root',
        'notify_down "/opt/page --token Quince&1"',
        'misc_path "/usr/bin/redis-cli -a Quince&1 ping"',
        'path /health?token=Quince&1',
        'path "/ready?token=Quince&1"',
        '',
      ]);
    });

    it('is not shown when that file has been edited', () => {
      const code = `${install}; report_edited_files; echo ---; sed -i 's/Quince&1 ping/Quince2 ping/' ${file}; report_edited_files`;
      const [before, after] = splitOutput(runOnNode(plan, code));
      expect(before).toBe('');
      expect(after).toMatch(/has been edited.*- +misc_path \(hidden\)\n +\+ +misc_path \(hidden\)/s);
      expect(after).not.toContain('Quince');
    });

    it('reaches startup_script', () => {
      const [placeholder] = plan.commandsWithSecrets?.[0]?.words.slice(-1) ?? [];
      const code = `${install}; sh -c ${quoteText(runWithSecretsText)} sh /run/record --password ${placeholder} end`;
      expect(runOnNode(plan, code)).toBe('Quince&1 end\n');
      expect(JSON.stringify(plan.files)).toMatch(
        /ExecStartPre=-\/bin\/sh \S+run-with-secrets \/usr\/bin\/timeout/,
      );
    });
  });
});
