import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFailed } from 'vitest';
import { AgentSandbox } from './agent-sandbox.ts';
import { buildAttrdUpdaterStub, setStubbedAttribute } from './attrd-updater-stub.ts';
import { readFileOrEmpty } from './watching-process.ts';

export const roleStatuses = { replica: 0, givenUp: 5, stopped: 7, primary: 8, failedPrimary: 9 } as const;

const clusterStubs = {
  attrd_updater: buildAttrdUpdaterStub('values', 'db1'),
  crm_resource: 'if [ "$1" = --locate ]; then cat located; else echo true; fi',
  crm_simulate: 'cat transition',
  crm_master:
    'case $* in *--update*) for score; do :; done; echo "$score" >score ;; *) cat score 2>/dev/null || echo 1001 ;; esac',
  crm_attribute: 'echo db2',
  crm_node: 'echo db1',
  crm_mon: 'cat status',
  logger: 'echo "$*" >>syslog',
};

/**
 * Runs the wrapper of a database with the distribution's real agent. cibadmin works on a file, and Pacemaker's other
 * tools are stubs that print files.
 */
export class DatabaseSandbox extends AgentSandbox {
  readonly #parameters: Record<string, string> = {
    CRM_meta_on_node: 'db1',
    CRM_meta_master_max: '1',
    CRM_meta_timeout: '120000',
    crm_feature_set: '3.16.2',
  };

  constructor(agent: 'pgsqlms' | 'redis') {
    super(agent, {});
    for (const [name, text] of Object.entries(clusterStubs))
      this.writeExecutable(`bin/${name}`, `#!/bin/sh\ncd ${this.folder}\n${text}\n`);
    for (const name of ['values', 'records']) mkdirSync(this.pathOf(name));
    for (const name of ['located', 'transition', 'status']) this.write(name, '');
    Object.assign(this.variables, { HA_SBIN_DIR: this.pathOf('bin'), KP_RECORD_DIR: this.pathOf('records') });
    // Without this, pgsqlms calls its resource "default".
    this.variables['OCF_RA_VERSION_MAJOR'] = '1';
    this.variables['CIB_file'] = this.pathOf('cib.xml');
    this.writeCib();
  }

  writeCib({ constraints = '', attributeOfNode = '' } = {}): void {
    const attributes = `<instance_attributes id="db1">${attributeOfNode}</instance_attributes>`;
    this.write(
      'cib.xml',
      `<cib validate-with="none" epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config/>
      <nodes><node id="1" uname="db1">${attributes}</node></nodes><resources/>
      <constraints><rsc_colocation id="follows" rsc="VI_DB" with-rsc="db-clone"/>${constraints}</constraints>
      </configuration><status/></cib>`,
    );
  }

  /** Runs the notification with which Pacemaker announces that the primary moves from one node to another. */
  announceMove(from: string, to: string): number | null {
    return this.run('notify', {
      CRM_meta_notify_type: 'pre',
      CRM_meta_notify_operation: 'demote',
      CRM_meta_notify_demote_uname: from,
      CRM_meta_notify_promote_uname: to,
    });
  }

  pathOf(name: string): string {
    return join(this.folder, name);
  }

  write(name: string, text: string): void {
    writeFileSync(this.pathOf(name), text);
  }

  setParameters(parameters: Readonly<Record<string, string>>): void {
    Object.assign(this.#parameters, parameters);
  }

  /** Returns the exit code of an action. `monitor` is the recurring one, and `probe` the first one. */
  run(action: string, parameters: Readonly<Record<string, string>> = {}): number | null {
    const all = {
      ...this.#parameters,
      CRM_meta_interval: action === 'monitor' ? '5000' : '0',
      ...parameters,
    };
    const { status, log } = this.runAction(action.replace('probe', 'monitor'), all, '/bin/sh', 'db');
    // Vitest shows this beside a test that fails.
    onTestFailed(() => console.error(`${action} has ended with ${status}: ${log.slice(-300)}`));
    return status;
  }

  setAttribute(name: string, value: string, node = 'db1'): void {
    setStubbedAttribute(this.pathOf('values'), name, node, value);
  }

  readSyslog(): string {
    return readFileOrEmpty(this.pathOf('syslog'));
  }

  readAttribute(name: string, node = 'db1'): string {
    return readFileOrEmpty(this.pathOf(`values/${name}/${node}`)).trim();
  }
}
