// DRBD's real handler, drbdadm and Pacemaker's scheduler run here, with a CIB in a file. Stubs stand in for the kernel.

import { describe, expect, it } from 'vitest';
import { renderCibXml } from '../../../src/emit/targets/cib.ts';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { readManualBlock } from '../../nodes/data/manual.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { runIsolatedScript, splitOutput } from '../isolated-script.ts';

const plan = getFixturePlan('replicated/drbd-nfs');

const functions = `this_node=db1
hostname db1.example.com
mount -t tmpfs none /etc/drbd.d
mkdir /run/lock bin
echo 'global { usage-count no; }' >/etc/drbd.d/global_common.conf
cat >/etc/drbd.d/r0.res <<'END'
resource r0 {
  device /dev/drbd0; disk /dev/sdb; meta-disk internal;
  on db1.example.com { address 192.0.2.1:7789; }
  on db2.example.com { address 192.0.2.2:7789; }
}
END
cat >plan.xml <<'END'
${renderCibXml(plan)}
END
hostnamectl() { hostname "$2"; }
drbdadm() { command drbdadm sh-dev "$2"; }
inspect() { node_check_host_name_for_drbd; echo ---; }
settle() { for _ in 1 2 3; do crm_simulate -x cib -S -O next >log; mv next cib; done; }
lose_secondary() (
  crm_simulate -x plan.xml --node-up db1 --node-up db2 --quorum=true -I cib >/dev/null
  export CIB_file=$folder/cib
  for node in db1 db2; do crm_attribute -N $node -l reboot -n ethmonitor_eth0 -v 1; done
  crm_attribute -N db1 -l reboot -n master-drbd-r0 -v 10000
  settle
  echo ' 0: cs:WFConnection ro:Primary/Unknown ds:UpToDate/DUnknown' >state
  sed "s,/proc/drbd,$folder/state," /usr/lib/drbd/crm-fence-peer.sh >bin/crm-fence-peer.sh
  printf '#!/bin/sh\\necho "Status: ok"\\n' >bin/crmadmin && chmod +x bin/*
  PATH=$folder/bin:$PATH DRBD_RESOURCE=r0 DRBD_MINOR=0 DRBD_PEER=$(awk '$1 == "on" { name = $2 } END { print name }' /etc/drbd.d/r0.res) \\
    crm-fence-peer.sh --timeout 1 >&2 || true
  grep -q drbd-fence-by-handler cib
  settle
  sed -n '/^Revised/,$p' log | grep -E 'vip-|Promoted|Masters' || true
  echo ---
)`;

const run = (code: string): string[] =>
  splitOutput(runIsolatedScript(plan, 'migrate.sh', `${functions}\n${code}`));

const hasPrograms = ['drbdadm', 'crm_simulate'].every(requireTool) && requireRoot('namespaces');

describe.skipIf(!hasPrograms)('DRBD on a host whose name has a domain that the node name lacks', () => {
  it('stops preflight until the plan has the name of the host', () => {
    const [before, after] = run(`crm_node() { return 102; }; systemctl() { :; }
      node_with_settings node_inspect_drbd drbd_resource=r0; echo ---; this_node=db1.example.com; inspect`);
    expect(before).toMatch(
      /^problem DRBD needs a node name .* Translate again with db1.example.com= before/m,
    );
    expect(after).toBe('');
  });

  it('loses its Primary with the Secondary, until the host is renamed as the manual says', () => {
    const [finding, harm, device, after, cured] = run(`crm_node() { echo db1; }; inspect; lose_secondary
      ${readManualBlock('nfs.md', 'DRBD and the node names', 'sh')}
      echo ---; inspect; lose_secondary`);
    expect(finding).toContain('See "DRBD and the node names" in docs/guide/nfs.md');
    expect(harm).toMatch(/vip-.* Stopped/);
    expect([device, after]).toEqual(['/dev/drbd0\n', '']);
    expect(cured).toMatch(/vip-.* Started db1/);
  });
});
