import { renderVrrpInstance } from '../vrrp-instance.ts';

/** Returns a keepalived.conf with this secret in eleven commands that the cluster runs, and in two that nothing runs. */
export function renderEveryKindOfCommand(secret: string, priority: number): string {
  const before = `$PW=${secret}
global_defs {
  startup_script "/opt/boot --password ${secret}"
  notify_fifo /run/states
  notify_fifo_script "/opt/read --token=${secret}"
}
vrrp_script cache { script "/usr/bin/redis-cli -a \${PW} ping" }
vrrp_sync_group G {
  group {
    VI_1
    VI_2
  }
  notify "/opt/tell http://admin:${secret}@192.0.2.9/"
}
virtual_server 192.0.2.1 80 {
  lb_kind NAT
  protocol TCP
  quorum_down "/opt/page --token ${secret}" root
  real_server 198.51.100.1 80 {
    notify_up "/opt/page --token '${secret}"
    notify_down "/opt/page --token ${secret}"
    MISC_CHECK {
      misc_path "/usr/bin/redis-cli -a ${secret} ping"
    }
    HTTP_GET {
      url {
        path /health?token=${secret}
      }
      url {
        path "/ready?token=${secret}"
      }
    }
  }
}
${renderVrrpInstance({ id: 2, priority })}`;
  const lines = [
    'track_script { cache }',
    `notify_master "/usr/bin/env PGPASSWORD=${secret} psql -c 'select 1'" root`,
    `notify_backup "/usr/bin/mysqladmin -p${secret} stop-replica"`,
    `notify_fault /usr/bin/mysqladmin -uroot -p${secret}`,
  ];
  return renderVrrpInstance({ before, priority, lines });
}
