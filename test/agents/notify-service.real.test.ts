import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { requireRoot, requireTool } from '../require-tool.ts';
import { AgentSandbox } from './agent-sandbox.ts';

/**
 * A CIB with two nodes and a clone of the resource `web`. A second resource, `web2`, never fails. It checks that the
 * agent does not confuse resources with similar names.
 */
const configuration = `<cib validate-with="pacemaker-3.0" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1">
<configuration>
  <crm_config><cluster_property_set id="options">
    <nvpair id="fencing" name="stonith-enabled" value="false"/>
  </cluster_property_set></crm_config>
  <nodes><node id="1" uname="lb1"/><node id="2" uname="lb2"/></nodes>
  <resources>
    <clone id="web-clone"><primitive id="web" class="ocf" provider="pacemaker" type="Dummy">
      <operations><op id="web-monitor" name="monitor" interval="2s"/></operations>
      <meta_attributes id="web-meta"><nvpair id="threshold" name="migration-threshold" value="1"/></meta_attributes>
    </primitive></clone>
    <clone id="web2-clone"><primitive id="web2" class="ocf" provider="pacemaker" type="Dummy"/></clone>
  </resources>
  <constraints/>
</configuration><status/></cib>`;

describe.skipIf(!requireRoot('the agent runs the scripts as their user') || !requireTool('crm_simulate'))(
  'the notify agent with a service',
  () => {
    let sandbox: AgentSandbox;
    let cib = '';
    const simulate = (...options: string[]) =>
      execFileSync('crm_simulate', ['--quiet', '--xml-file', cib, '--save-output', cib, ...options]);
    const startBothNodes = () => {
      writeFileSync(cib, configuration);
      simulate('--simulate', '--node-up', 'lb1', '--node-up', 'lb2');
    };
    const injectMonitorFailure = (node: string) => simulate('--op-inject', `web_monitor_2000@${node}=7`);

    beforeEach(() => {
      sandbox = new AgentSandbox('notify', {
        CRM_meta_on_node: 'lb1',
        name: 'VI_1',
        priority: '150',
        user: 'root',
      });
      cib = join(sandbox.folder, 'cib.xml');
      const real = execFileSync('sh', ['-c', 'command -v crm_mon'], { encoding: 'utf8' }).trim();
      sandbox.writeExecutable('bin/crm_mon', `#!/bin/sh\nCIB_file=${cib} exec ${real} "$@"\n`);
      startBothNodes();
    });
    afterEach(() => sandbox.close());

    function callAgent(action: string, rules: string): void {
      const notify = sandbox.writeExecutable('recorder', `#!/bin/sh\necho "$3 $4" >>${sandbox.record}\n`);
      expect(sandbox.runAction(action, { notify, rules, CRM_meta_interval: '5000' }).status).toBe(0);
    }

    it('reports FAULT from the failure of the service on its own node until the service runs again', () => {
      const rules = 'web service stopped -INFINITY';
      callAgent('start', rules);
      injectMonitorFailure('lb2');
      callAgent('monitor', rules);
      expect(sandbox.waitForRecordedLines(1)).toEqual(['BACKUP 150']);
      injectMonitorFailure('lb1');
      callAgent('monitor', rules);
      expect(sandbox.waitForRecordedLines(2)).toEqual(['BACKUP 150', 'FAULT 150']);
      // Simulate the next cluster transition, in which Pacemaker stops the failed `web` resource.
      simulate('--simulate');
      callAgent('monitor', rules);
      startBothNodes();
      callAgent('monitor', rules);
      expect(sandbox.waitForRecordedLines(3)).toEqual(['BACKUP 150', 'FAULT 150', 'BACKUP 150']);
    });

    it('adds the weights of services to the priority', () => {
      injectMonitorFailure('lb1');
      callAgent('start', 'web service stopped -20 web service started 7 web2 service started 3');
      expect(sandbox.waitForRecordedLines(1)).toEqual(['BACKUP 133']);
    });

    it('does not report FAULT if the cluster does not answer', () => {
      writeFileSync(cib, '');
      callAgent('start', 'web service stopped -INFINITY');
      expect(sandbox.waitForRecordedLines(1)).toEqual(['BACKUP 150']);
    });
  },
);
