import { agentText } from '../../../../templates/agents/index.ts';
import { standbyProgram } from '../../../keepalived/scripts/line-edits.ts';
import type { PlanFile } from '../../../plan/plan.ts';

/** The files with which a script takes its node out, and a boot lets it in. standby-rollback.sh removes them. */
export const standbyFiles: readonly PlanFile[] = [
  {
    path: standbyProgram,
    mode: '0755',
    content: agentText.standby,
    why: 'program that puts the node on standby, where a script stopped Keepalived',
  },
  {
    path: '/etc/systemd/system/kp2pcm-unstandby.service',
    mode: '0644',
    content: `[Unit]
Description=End the standby that a script has caused before this boot
Before=pacemaker.service
PartOf=pacemaker.service

[Service]
ExecStart=${standbyProgram} --after-boot
`,
    why: 'unit that lets the node in after a boot, if a script has put it on standby',
  },
  {
    path: '/etc/systemd/system/pacemaker.service.d/kp2pcm-unstandby.conf',
    mode: '0644',
    content: '[Unit]\nWants=kp2pcm-unstandby.service\n',
    why: 'drop-in that starts kp2pcm-unstandby.service with Pacemaker',
  },
];
