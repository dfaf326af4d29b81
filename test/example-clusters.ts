interface ExampleNode {
  /** The number of the cluster. It determines the subnet of the VIPs, so that different clusters get different VIPs. */
  readonly cluster?: number;
  readonly priority: number;
  readonly instances?: number;
}

/** Returns the keepalived.conf of one node. Each vrrp_instance has its own VIP and its own track script. */
export function buildExampleKeepalivedConf({ cluster = 0, priority, instances = 1 }: ExampleNode): string {
  return Array.from(
    { length: instances },
    (_, index) => `vrrp_script chk_${index} {
    script "/usr/local/bin/check-${index}.sh"
    user root
    interval 2
    weight -60
}
vrrp_instance VI_${index} {
    state BACKUP
    interface eth0
    virtual_router_id ${index + 1}
    priority ${priority}
    virtual_ipaddress {
        10.${cluster >> 8}.${cluster & 255}.${index + 100}/24
    }
    track_script {
        chk_${index}
    }
}
`,
  ).join('');
}
