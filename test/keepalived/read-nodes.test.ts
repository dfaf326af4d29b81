import { expect, it } from 'vitest';
import type { FileTree } from '../../grammar/source/file-tree.ts';
import { translate } from '../../src/pipeline/run-stages.ts';

it('translate() succeeds with a file tree that throws for every file except keepalived.conf', () => {
  const text = `vrrp_script chk {
    script "/etc/keepalived/chk.sh"
}
vrrp_instance VI_1 {
    state MASTER
    interface eth0
    virtual_router_id 51
    virtual_ipaddress {
        192.0.2.50/24
    }
    track_script {
        chk
    }
}
`;
  const files: FileTree = {
    read(path) {
      if (path !== 'keepalived.conf') throw new Error(`no ${path}`);
      return { kind: 'text', text };
    },
    match: () => [],
  };
  const nodes = [{ name: 'lb1', path: 'keepalived.conf', named: true }];
  expect(translate({ nodes, files, options: {} }).plan?.instances).toHaveLength(1);
});
