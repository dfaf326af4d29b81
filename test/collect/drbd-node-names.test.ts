import { expect, it } from 'vitest';
import { useTemporaryDirectory } from '../cli/cli-run.ts';
import { buildRedisYaml, fencingYaml, translatePair, writePair } from './collected-pair.ts';

const workplace = useTemporaryDirectory();

const drbdYaml = `${fencingYaml}replicated: { r: { agent: "ocf:linbit:drbd", parameters: { drbd_resource: r0 } } }
instances: { V1: { follows: r } }\n`;

const writeHostsWithDomain = () =>
  writePair(workplace, ['drbdadm primary r0'], (node) => ({ name: `db${node}.example.com` }));

it('DRBD on hosts with a domain causes a warning, but the nodes keep the names of their directories', async () => {
  writeHostsWithDomain();
  const { plan, messages } = await translatePair(workplace, drbdYaml);
  expect(messages).toContain('KP619');
  expect(plan?.nodes.map(({ name }) => name)).toEqual(['db1', 'db2']);
  expect((await translatePair(workplace, buildRedisYaml(''))).messages).not.toContain('KP619');
});

it('the names that the warning advises end it', async () => {
  writeHostsWithDomain();
  workplace.write({ 'kp2pcm.yaml': drbdYaml });
  const { stderr } = await workplace.kp2pcm(['--emit=plan', 'db1', 'db2']);
  expect(stderr).toMatch(/write db1\.example\.com= and db2\.example\.com= before/);
  workplace.write({ 'kp2pcm.yaml': drbdYaml.replace(/db\d/g, '$&.example.com') });
  const renamed = await workplace.kp2pcm(['--emit=plan', 'db1.example.com=db1', 'db2.example.com=db2']);
  expect(renamed.stderr).not.toContain('KP619');
  expect(JSON.parse(renamed.stdout).nodes).toMatchObject([
    { name: 'db1.example.com' },
    { name: 'db2.example.com' },
  ]);
});
