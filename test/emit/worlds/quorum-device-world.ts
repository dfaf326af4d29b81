import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { Plan } from '../../../src/plan/plan.ts';
import type { TranslateOptions } from '../../../src/plan/translate-options.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpInstance } from '../../vrrp-instance.ts';
import { StubCorosyncCluster } from './corosync-world.ts';

/** The end of the output of `corosync-quorumtool -s` in Corosync 3.1.7, with the given flags for lb2. */
export const renderMembers = (flags: string) => `Membership information
----------------------
    Nodeid      Votes    Qdevice Name
         1          1    A,V,NMW lb1 (local)
         2          1    ${flags} lb2
         0          1            Qdevice
`;

export const statusWithOldQnetd = 'KAP Tie-breaker:\tUnsupported by QNetd\nState:\t\t\tConnected\n';

/** Makes the pcs stub edit corosync.conf as pcs does. The device votes unless the file `refusing` exists. */
export const pcsHook = String.raw`
case "$name $*" in
  'pcs quorum device setup_local_qnetd_certs '*)
    if [[ -e $STUB_WORLD/old-pcs ]]; then exit 1; fi
    echo "$STUB_NODE $4 $5" >>"$STUB_WORLD/certificates" ;;
  'systemctl restart corosync-qdevice.service')
    if [[ -e $STUB_WORLD/certificates ]]; then cp "$STUB_WORLD"/{voting,corosync-quorumtool}; fi ;;
  'corosync-qdevice-tool '*) answer qdevice-status ;;
  'corosync-qnetd -v') answer qnetd-version ;;
  'pcs quorum device '*)
    for each in "$STUB_WORLD"/corosync/*; do
      sed -i '/^quorum {/,$d' "$each/corosync.conf"
      rm -rf "$each/qdevice" "$STUB_WORLD/corosync-quorumtool"
      if [[ $3 == remove ]]; then continue; fi
      mkdir -p "$each/qdevice/net/nssdb" && : >"$each/qdevice/net/nssdb/pwdfile.txt"
      { printf 'quorum {\n  device {\n    net {\n' && printf '      %s\n' "$@" | sed -n 's/=/: /p' &&
        printf '    }\n  }\n}\n'; } >>"$each/corosync.conf"
    done
    if [[ $3 != remove && ! -e $STUB_WORLD/refusing ]]; then cp "$STUB_WORLD"/{voting,corosync-quorumtool}; fi ;;
  'corosync-qnetd-tool '*) answer qnetd-clients ;;
  'ip -o route get '*) if is_listed local-addresses "$STUB_NODE $last"; then echo "local $last"; fi ;;
esac
`;

/** Returns a running pair that migrate.sh has created, with the scripts of a plan that has these options. */
export function createPair(options: TranslateOptions = { quorumDevice: 'witness' }): StubCorosyncCluster {
  const texts = { lb1: renderVrrpInstance({ priority: 150 }), lb2: renderVrrpInstance({ priority: 100 }) };
  return createWorldOfPlan(planNodes(texts, { agents: 'standard', ...options }).plan);
}

/** Returns a running cluster that migrate.sh has created, with the scripts of this plan. */
export function createWorldOfPlan(plan: Plan): StubCorosyncCluster {
  const world = new StubCorosyncCluster(plan);
  onTestFinished(() => world.remove());
  for (const name of ['corosync-qdevice', 'corosync-qdevice-tool', 'corosync-qnetd', 'corosync-qnetd-tool'])
    symlinkSync('../program', join(world.folder, 'bin', name));
  world.writeCorosyncFiles({ name: 'lb1-lb2' });
  world.writeFile('hosts', `${world.readFile('hosts')}192.0.2.9 witness\n`);
  world.writeFile('work/made-cluster', '');
  for (const { name: node } of plan.nodes)
    world.writeFile(
      `files/${node}/etc/systemd/system/corosync.service.d/kp2pcm.conf`,
      '[Unit]\nWants=kp2pcm-own-address.service\n',
    );
  world.writeFile('voting', renderMembers('A,V,NMW'));
  world.writeFile('hook', pcsHook);
  world.writeFile('password', 'right\n');
  return world;
}

/** Gives the pair a quorum device, and forgets the calls that this has taken. */
export function addDevice(world: StubCorosyncCluster, host: string, addedBy: 'migrate.sh' | 'hand'): void {
  world.callScriptFunctions('check.sh', `pcs quorum device add model net host=${host}`);
  if (addedBy === 'migrate.sh') world.writeFile('work/quorum-device', `${host}\n`);
  world.writeFile('calls', '');
}
