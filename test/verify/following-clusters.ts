import type { VerificationSubject } from '../../src/plan/pacemaker-state.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { toVerificationSubject } from './play.ts';

export interface FollowingCluster {
  /** Maps the name of each check to its weight. The check `pool` tests the service of that name. */
  readonly weights: Readonly<Record<string, number>>;
  /** The keys of the service `pool` in kp2pcm.yaml. */
  readonly service?: string;
  /** With `none`, the user creates the clone. */
  readonly agent?: string;
  readonly priorities?: readonly number[];
  readonly lines?: string;
  readonly addresses?: readonly string[];
  readonly hasSecondInstance?: boolean;
}

/** Translates nodes n1, n2 and so on, whose instance VI_1 follows db-clone. */
export function translateFollowingCluster(cluster: FollowingCluster): VerificationSubject {
  const {
    weights,
    service,
    agent = '"ocf:heartbeat:redis"',
    priorities = [100, 90],
    hasSecondInstance,
  } = cluster;
  const before = Object.entries(weights)
    .map(
      ([name, weight]) =>
        `vrrp_script ${name} {\nscript "/usr/bin/systemctl is-active ${name}"\nweight ${weight}\n}\n`,
    )
    .join('');
  const lines = [cluster.lines ?? '', 'track_script {', ...Object.keys(weights), '}'];
  const texts = priorities.map((priority, index) => [
    `n${index + 1}`,
    renderVrrpInstance({ ...cluster, priority, before, lines }) +
      (hasSecondInstance ? renderVrrpInstance({ id: 2, priority }) : ''),
  ]);
  const yaml = [
    `fencing: { devices: { hv: { kind: xvm, nodes: [${texts.map(([node]) => node).join(', ')}] } } }`,
    agent === 'none' ? '' : `replicated: { db: { agent: ${agent} } }`,
    `instances: { VI_1: { follows: db-clone }${hasSecondInstance ? ', VI_2: { follows: db-clone }' : ''} }`,
    service ? `services: { pool: { agent: "systemd:pool", ${service} } }` : '',
  ].join('\n');
  const subject = toVerificationSubject(
    planNodes(Object.fromEntries(texts), { companion: parseCompanion(yaml) }),
  );
  if (!subject) throw new Error('no subject');
  return subject;
}
