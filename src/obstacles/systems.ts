import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import { groupByKey } from '../collections/group-by-key.ts';
import type { NodeConfiguration } from '../keepalived/node-configuration.ts';
import type { Plan } from '../plan/plan.ts';
import { joinWithAnd } from '../text/phrases.ts';
import { obstacleFindings } from './findings.ts';

interface UnsupportedSystem {
  /** Matches ID and VERSION_ID of os-release(5), or `Proxmox VE`. A message quotes only the matched text. */
  readonly pattern: RegExp;
  readonly reason: string;
  readonly help: string;
  /** If this is set, the system is unsuitable only for the plans for which it is true. */
  readonly concerns?: (plan: Plan) => boolean;
}

/** A system that is only untested is not listed. Preflight examines it. */
const unsupportedSystems: readonly UnsupportedSystem[] = [
  {
    pattern: /^(?:sles|sles_sap|opensuse-leap) [\d.]+/,
    reason: 'has crmsh instead of pcs',
    help: 'set up the cluster yourself with --emit crmsh and --emit files (docs/reference/systems.md), and accept this warning',
  },
  {
    // Debian 11 and RHEL 8.4 were the first to have pcs 0.10.8. Ubuntu 20.04 has 0.10.4.
    pattern:
      /^(?:(?:debian|raspbian) (?:[789]|10)|ubuntu (?:1\d\.\d\d|20\.04)|(?:rhel|centos|ol|scientific) (?:7(?:\.\d+)?|8\.[0-3])|amzn 2)$/,
    reason: 'has no pcs 0.10.8 or later',
    help: 'upgrade the system first, and collect again',
  },
  {
    pattern: /^(?:(?:debian|raspbian) 11|(?:rhel|centos|ol|rocky|almalinux) 8\.4)$/,
    reason: 'has no pcs 0.10.10 or later, which a VIP that follows a primary needs',
    help: 'upgrade the system first, and collect again',
    concerns: ({ followed = [] }) => followed.length > 0,
  },
  {
    pattern: /^Proxmox VE/,
    reason: 'needs its Corosync for the hypervisor',
    help: 'stay with Keepalived, or move the VIPs into virtual machines and migrate those',
  },
  {
    pattern: /^(?:alpine|devuan|openwrt|void)\b(?: [\d.]+)?/,
    reason: 'has no systemd',
    help: 'stay with Keepalived, or first move to a system of docs/reference/systems.md',
  },
];

export function warnOfUnsupportedSystems(
  configurations: readonly NodeConfiguration[],
  plan: Plan,
): Diagnostic[] {
  return unsupportedSystems.flatMap(({ pattern, reason, help, concerns }) => {
    if (concerns && !concerns(plan)) return [];
    const bySystem = groupByKey(
      configurations,
      ({ facts }) => pattern.exec(facts?.isProxmox ? 'Proxmox VE' : (facts?.distribution ?? ''))?.[0],
    );
    return [...bySystem].flatMap(([system, same]) =>
      system === undefined
        ? []
        : report(obstacleFindings.unsupportedSystem, {
            summary: `the migration scripts do not work on ${system}`,
            detail: `That is the system of ${joinWithAnd(same.map(({ node }) => node))}, and it ${reason}.`,
            help,
          }),
    );
  });
}
