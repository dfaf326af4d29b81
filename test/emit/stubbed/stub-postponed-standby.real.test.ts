import { expect, it, onTestFinished } from 'vitest';
import { checkBlock, trackCheck, translateScriptPair } from '../../mapping/script-pair.ts';
import { StubWorld } from '../worlds/stub-world.ts';

const { plan } = translateScriptPair({
  ...{ lines: [trackCheck], blocks: checkBlock, manageServices: true },
  files: { 'main.sh': '#!/bin/sh\npidof nginx && curl -s localhost || systemctl stop keepalived\n' },
});

it.each([
  ['its node is on standby', "pacemaker['node n1']=standby", 5],
  ['it succeeds', "pacemaker['attribute n1 kp_check_chk']=0", 5],
  ['75 s have passed', ':', 75],
])(
  'rollback.sh waits for a check that stops Keepalived and has no result, until %s',
  (_, change, seconds) => {
    const world = new StubWorld(plan);
    onTestFinished(() => world.remove());
    const { output } = world.callScriptFunctions(
      'rollback.sh',
      `control_node=n1 own_resources=vip slept=0
    pacemaker=(['node n1']=online ['node n2']=online ['attribute n2 kp_check_chk']=0)
    is_in_maintenance_mode() { false; }; sleep() { slept=$((slept + $1)); }
    read_cluster_status() { if ((slept == 5)); then ${change}; fi; }
    wait_for_postponed_standbys; echo "slept $slept"`,
    );
    expect(output).toMatch(new RegExp(`result of: check-chk on n1\nslept ${seconds}\n`));
  },
);
