import { expect, it } from 'vitest';
import { judgePlan } from '../../src/emit/report/gain-and-cost/verdict.ts';
import { initCompanion } from '../../src/pipeline/run-stages.ts';
import { buildScriptPair, checkBlock, trackCheck, translateScriptPair } from '../mapping/script-pair.ts';

/** Translates a pair with all that `init` proposes for it. */
function followDraft(check: string, notify?: string): ReturnType<typeof translateScriptPair> {
  const pair = {
    blocks: checkBlock,
    lines: [trackCheck, ...(notify ? ['notify_master /etc/keepalived/up.sh'] : [])],
    files: {
      'main.sh': `#!/bin/sh\n${check}\n`,
      'up.sh': `#!/bin/sh\n${notify}\n`,
      '/etc/exports': '/data *(rw,fsid=1)\n',
    },
  };
  // The first example address is the VIP of this pair, so the nodes get other addresses in its subnet.
  const yaml = initCompanion(buildScriptPair(pair))
    .text?.replace(/^# /gm, '')
    .replaceAll('["192.0.2.', '["192.0.2.1');
  return translateScriptPair({ ...pair, yaml });
}

const takeDisk = 'drbdadm primary r7; mount /dev/drbd7 /data; systemctl start nfs-server';
const releaseDisk = 'umount /data; drbdadm secondary r7';
const stopAfter = (commands: string): string =>
  `if ! systemctl is-active nfs-server; then\n${commands}\nsystemctl stop keepalived\nfi`;

it.each([undefined, 'mount /dev/sdb /database'])(
  'exports that are on no disk of the cluster stay a risk (%s)',
  (notify) => {
    expect(judgePlan(followDraft('pidof nfsd', notify).plan).risks).toMatchObject([
      {
        code: 'KP658',
        text: expect.stringMatching(/exports \/data, but does not move the data.*data is old/),
      },
    ]);
  },
);

it('the resources cover the start of DRBD, and a check that releases the disk', () => {
  const { plan, find } = followDraft(stopAfter(releaseDisk), `systemctl start drbd; ${takeDisk}`);
  expect(plan.replacedScripts).toHaveLength(2);
  expect([judgePlan(plan).risks, find('KP578'), find('KP579')]).toEqual([[], undefined, undefined]);
});

it('the release of another disk is named, even in a line with covered commands', () => {
  const { find } = followDraft(stopAfter(`${releaseDisk}; umount /other`), takeDisk);
  expect(find('KP579')?.summary).toMatch(/no resource covers umount$/);
});

it('the draft takes the disk and DRBD from a check, and replaces that check', () => {
  const { plan, isReplaced } = followDraft(
    `if ip addr show | grep -q 192.0.2.1; then\nmountpoint /data || { ${takeDisk}; }\nelse\n${releaseDisk}\nfi`,
  );
  const commands = plan.commands.flatMap(({ argv }) => argv);
  expect(commands).toEqual(expect.arrayContaining(['device=/dev/drbd7', 'drbd_resource=r7']));
  expect([isReplaced, judgePlan(plan).risks]).toEqual([true, []]);
});

it.each([
  ['main.sh', '[ $(ps -C nfsd --no-header | wc -l) -gt 0 ]', true],
  ['main.sh', 'ps ax | grep -q "[n]fsd"', true],
  ['main.sh', 'rpcinfo -t localhost nfs', true],
  ['main.sh', 'ss -ltn | grep -q :2049', true],
  ['main.sh', 'showmount -e', true],
  ['nfs.sh', '#!/usr/bin/python3\nimport os', true],
  ['nfs.sh', 'showmount -e filer', false],
  ['nfs.sh', 'mount | grep -q nfs', false],
])('the check %s with %j belongs to an NFS server: %s', (name, text, isServer) => {
  const blocks = checkBlock.replace('main.sh', name);
  const { find } = translateScriptPair({ blocks, lines: [trackCheck], files: { [name]: `${text}\n` } });
  expect(find('KP500') !== undefined).toBe(isServer);
});

it('a check that promotes DRBD and mounts an unknown device gets a DRBD resource', () => {
  const { plan } = followDraft('drbdadm primary r7; mount /data; systemctl start nfs-server');
  expect(plan.resources).toContainEqual(expect.objectContaining({ attributes: { drbd_resource: 'r7' } }));
});
