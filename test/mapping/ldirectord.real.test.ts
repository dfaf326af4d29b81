import { spawn, spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { buildLdirectordFiles } from '../../src/mapping/lvs/ldirectord-files.ts';
import { parseKeepalivedConf } from '../keepalived/understand-text.ts';
import { requireRoot, requireTool } from '../require-tool.ts';

function generateLdirectordFiles(text: string) {
  const { virtualServers, directives } = parseKeepalivedConf(text).value;
  return buildLdirectordFiles(virtualServers, directives);
}

const buildVirtualServer = (lines: string, head = 'virtual_server 198.51.100.1 80') =>
  `${head} {\nprotocol TCP\nlb_algo rr\nlb_kind NAT\n${lines}\n}\n`;
const buildRealServer = (check: string, address = '198.51.100.2 80') =>
  `real_server ${address} {\n${check}\n}`;

const ready = requireTool('ldirectord') && requireRoot('ldirectord writes below /run');

describe.skipIf(!ready)('the real ldirectord', () => {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-real-ldirectord-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  // Create a stub ipvsadm that records its calls. In debug mode (-d), ldirectord uses the ipvsadm in its working
  // directory.
  writeFileSync(join(folder, 'ipvsadm'), `#!/bin/bash\n[[ $1 == -L ]] || echo "$*" >>'${folder}/calls'\n`);
  chmodSync(join(folder, 'ipvsadm'), 0o755);

  const fixture = readFileSync(new URL('../../fixtures/lvs/ldirectord/dir1.conf', import.meta.url), 'utf8');

  const duplicateServiceConfig = `virtual_server_group G {\n198.51.100.1 80\n198.51.100.1 81\n}\n${buildVirtualServer(buildRealServer(''))}${buildVirtualServer(buildRealServer(''), 'virtual_server group G')}`;

  it.each([
    ['the ldirectord fixture', fixture],
    ['a virtual service that is also in a virtual_server_group', duplicateServiceConfig],
  ])('accepts the ldirectord.cf generated from %s', (_, text) => {
    const path = join(folder, 'fixture.cf');
    writeFileSync(path, generateLdirectordFiles(text).text);
    const { status, stdout, stderr } = spawnSync('ldirectord', [path, 'status'], { encoding: 'utf8' });
    // Expect exit status 3: the file is valid, and ldirectord is not running. An invalid file would give 2.
    expect(`${stdout}${stderr}`).toMatch(/is stopped/);
    expect(status).toBe(3);
  });

  it('creates the IPVS services, and activates only the real servers that pass their checks', async () => {
    const check = join(folder, 'check');
    writeFileSync(check, `#!/bin/bash\n[[ $1 == yes ]]\n`);
    chmodSync(check, 0o755);
    const buildMiscCheck = (word: string) => `MISC_CHECK {\nmisc_path "${check} ${word}"\n}`;
    const text = `${buildVirtualServer(
      `persistence_timeout 50\nsorry_server 198.51.100.9 80\nlvs_sched wrr\n${buildRealServer(`weight 4\n${buildMiscCheck('yes')}`)}\n${buildRealServer(buildMiscCheck('no'), '198.51.100.3 80')}`,
    )}${buildVirtualServer(buildRealServer('', 'fd00::2 81'), 'virtual_server fd00::1 81')}`;
    const files = generateLdirectordFiles(text);
    const script = join(folder, 'commands');
    writeFileSync(script, files.checkScript ?? '');
    chmodSync(script, 0o755);
    const path = join(folder, 'served.cf');
    writeFileSync(path, files.text.replace('/usr/local/lib/kp2pcm/ldirectord-check', script));
    const child = spawn('ldirectord', ['-d', path, 'start'], { cwd: folder, detached: true });
    onTestFinished(() => void process.kill(-Number(child.pid), 'SIGKILL'));
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk) => {
        output += chunk;
      });
    // Poll for each ipvsadm call separately. ldirectord runs one process per virtual server, so the calls can come in
    // any order.
    const readIpvsadmCalls = () => readFileSync(join(folder, 'calls'), 'utf8');
    await expect.poll(readIpvsadmCalls).toContain('-A -t 198.51.100.1:80 -s wrr -p 50\n');
    await expect.poll(readIpvsadmCalls).toContain('-A -t [fd00::1]:81 -s rr\n');
    await expect.poll(readIpvsadmCalls).toMatch(/^-[ae] .* -r 198\.51\.100\.2:80 -m -w 4/m);
    await expect.poll(readIpvsadmCalls).toMatch(/^-a .* -r \[fd00::2\]:81 -m -w 1/m);
    await expect.poll(() => output).toMatch(/Activated service 198\.51\.100\.2:80/);
    await expect.poll(() => output).toMatch(/Deactivated service 198\.51\.100\.3:80/);
  });
});
