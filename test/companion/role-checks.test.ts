import { describe, expect, it } from 'vitest';
import { readCompanion } from '../../src/companion/companion.ts';
import { emitArtefacts } from '../../src/emit/artefacts.ts';
import { initCompanion } from '../../src/pipeline/run-stages.ts';
import { createMemoryTree, listDiagnosticCodes, planNodes, translateNodes } from '../memory-tree.ts';
import { parseCompanion } from './companion-of.ts';
import { buildDatabasePair, planDatabasePair, roleDeclarations } from './database-pair.ts';

describe('succeeds-on in kp2pcm.yaml', () => {
  it('is recorded in the plan and the report, and changes no command', () => {
    const [plan, without] = [planDatabasePair(roleDeclarations), planDatabasePair('')];
    expect(plan.roleChecks).toEqual([
      { name: 'is_primary', attribute: 'kp_check_is_primary', succeedsOn: 'one-node' },
      { name: 'is_replica', attribute: 'kp_check_is_replica', succeedsOn: 'some-nodes' },
    ]);
    expect([plan.planId, plan.commands]).toEqual([without.planId, without.commands]);
    expect(emitArtefacts(plan, ['MIGRATION.md'])[0]?.text).toContain(
      'by design, it succeeds on only one node',
    );
  });

  it('keeps --manage-services from starting the tested service on every node', () => {
    const texts = Object.fromEntries(
      Object.entries(buildDatabasePair()).map(([node, text]) => [
        node,
        text.replace('/opt/role primary', '/usr/bin/systemctl is-active haproxy'),
      ]),
    );
    const managesService = (yaml: string) =>
      planNodes(texts, { manageServices: true, companion: parseCompanion(yaml) }).plan.resources.some(
        (resource) => resource.kind === 'primitive' && resource.agent === 'systemd:haproxy',
      );
    expect([managesService(''), managesService(roleDeclarations)]).toEqual([true, false]);
  });

  it('needs the name of a tracked check', () => {
    const companion = parseCompanion('checks: { is_primry: { succeeds-on: one-node } }');
    expect(listDiagnosticCodes(translateNodes(buildDatabasePair(), { companion }))).toContain('KP439');
  });

  it('cannot be combined with service', () => {
    const read = readCompanion('checks: { a: { succeeds-on: one-node, service: nginx } }', 'kp2pcm.yaml');
    expect(listDiagnosticCodes(read)).toEqual(['KP434']);
  });

  it('is proposed by kp2pcm init for checks whose names suggest a role', () => {
    const { text } = initCompanion({
      nodes: ['db1', 'db2'].map((name) => ({ name, path: name, named: true })),
      files: createMemoryTree(buildDatabasePair()),
      options: {},
    });
    expect(text).toContain(
      '# checks:\n#   "is_primary":\n#     succeeds-on: one-node\n#   "is_replica":\n#     succeeds-on: some-nodes\n',
    );
  });
});
