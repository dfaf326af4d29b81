import { describe, expect, test } from 'vitest';
import { commandNames, listCommandOptions } from '../../src/cli/command-options.ts';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from './cli-run.ts';

const { write, kp2pcm } = useTemporaryDirectory();

type CommandName = (typeof commandNames)[number];

/** Runs `--help` for a command. Returns a map from the flags of each option to the option's description. */
async function readOptionDescriptions(command: CommandName): Promise<Map<string, string>> {
  const { stdout } = await kp2pcm(command === 'translate' ? ['--help'] : [command, '--help']);
  const rows = stdout.replace(/\n {3,}/g, ' ').matchAll(/^ {2}(-.*?) {2,}(.*)$/gm);
  return new Map([...rows].map(([, flags = '', meaning = '']) => [flags, meaning]));
}

async function readDefaultFromHelp(command: CommandName, flag: string): Promise<string> {
  const [, meaning = ''] =
    [...(await readOptionDescriptions(command))].find(([flags]) => flags.startsWith(`${flag} `)) ?? [];
  return /\(default: (.*)\)$/.exec(meaning)?.[1] ?? '';
}

describe.each(commandNames)('the help of %s', (command) => {
  test('lists every option that the command accepts', async () => {
    const accepted = listCommandOptions(command).map(({ flags }) => flags);
    const listed = [...(await readOptionDescriptions(command)).keys()].filter(
      (flags) => !/--(?:help|version|library-checksum)$/.test(flags),
    );
    expect(listed).toEqual(accepted);
  });

  test('gives a default for every option with a value, except for directories and nodes', async () => {
    const withoutDefault = [...(await readOptionDescriptions(command))].filter(
      ([flags, meaning]) => /<(?!dir>|node>|a,b)/.test(flags) && !meaning.includes('(default: '),
    );
    expect(withoutDefault).toEqual([]);
  });
});

describe('the default that --help shows is the value that applies without the option:', () => {
  const balancer = `virtual_server 192.0.2.10 80 {
    lb_algo rr
    lb_kind DR
    protocol TCP
    real_server 192.0.2.21 80 {
        TCP_CHECK {
        }
    }
}
`;
  const buildConfiguration = (priority: number): string =>
    buildSampleKeepalivedConf(priority, '    use_vmac\n') + balancer;
  const pair = ['lb1.conf', 'lb2.conf'];
  const files = {
    'lb1.conf': buildConfiguration(150),
    'lb2.conf': buildConfiguration(100),
    'lb3.conf': buildConfiguration(50),
  };

  test.each<[CommandName, string, string, readonly string[]]>([
    ['translate', '--emit', 'rollback', pair],
    ['translate', '--keepalived', '1.2', ['--emit=config', ...pair]],
    ['translate', '--agents', 'fast', ['--emit=pcs', ...pair]],
    ['translate', '--lvs', 'ldirectord', ['--emit=pcs', ...pair]],
    ['translate', '--vmac', 'macvlan', ['--emit=pcs', ...pair]],
    ['translate', '--pcs', '0.12', ['--emit=pcs', ...pair]],
    ['check', '--diagnostics', 'json', pair],
    ['check', '--color', 'always', pair],
    ['diff', '--format', 'json', pair],
    ['survey', '--format', 'json', pair],
  ])('kp2pcm %s %s', async (command, flag, otherValue, words) => {
    write(files);
    const runWithOptions = async (...options: string[]) => {
      const result = await kp2pcm([...(command === 'translate' ? [] : [command]), ...options, ...words]);
      // The advised command repeats the options that were given.
      return { ...result, stderr: result.stderr.replace(`kp2pcm ${options.join('=')} `, 'kp2pcm ') };
    };
    const withoutOption = await runWithOptions();
    expect(withoutOption.stdout).not.toBe('');
    expect(await runWithOptions(flag, await readDefaultFromHelp(command, flag))).toEqual(withoutOption);
    expect(await runWithOptions(flag, otherValue)).not.toEqual(withoutOption);
  });

  const readPlan = async (...words: string[]) => JSON.parse((await kp2pcm(['--emit=plan', ...words])).stdout);

  test('--quorum and --cluster-name, whose defaults depend on the nodes', async () => {
    write(files);
    expect(await readDefaultFromHelp('translate', '--quorum')).toBe(
      'ignore for two nodes without fencing or a quorum device, otherwise stop, or demote for Redis',
    );
    expect(await readDefaultFromHelp('translate', '--cluster-name')).toBe('the node names, such as lb1-lb2');
    expect((await readPlan(...pair)).cluster).toMatchObject({ quorumPolicy: 'ignore', name: 'lb1-lb2' });
    expect((await readPlan(...pair, 'lb3.conf')).cluster.quorumPolicy).toBe('stop');
  });
});

test('the help begins with the translation of one file, and the three commands for production', async () => {
  expect((await kp2pcm(['--help'])).stdout).toMatch(
    /^.*\n +kp2pcm keepalived.conf > migrate.sh.*\n\n.*\n +kp2pcm collect .*\n +kp2pcm -o .*\n +kp2pcm run .* --install/,
  );
});
