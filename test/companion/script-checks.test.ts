import { describe, expect, it } from 'vitest';
import { readCompanion } from '../../src/companion/companion.ts';
import type { TranslateInput, Translation } from '../../src/pipeline/input-and-result.ts';
import { initCompanion, translate } from '../../src/pipeline/run-stages.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { createMemoryTree, listDiagnosticCodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { parseCompanion } from './companion-of.ts';

/**
 * Returns the translation input for two nodes whose only track script runs `file`. If `content` is given, the input
 * also contains that script file for each node.
 */
function buildInputWithTrackScript(
  file: string,
  content?: string,
  options: TranslateOptions = {},
): TranslateInput {
  const text = `vrrp_script chk {\nscript ${file}\n}\n${renderVrrpInstance({ id: 50, lines: 'track_script {\nchk\n}' })}`;
  const names = ['lb1', 'lb2'];
  const pathOf = (name: string) => `${name}/etc/keepalived/keepalived.conf`;
  const files = names.flatMap((name) => [
    [pathOf(name), text],
    ...(content === undefined ? [] : [[`${name}${file}`, content]]),
  ]);
  return {
    nodes: names.map((name) => ({ name, path: pathOf(name), named: true, absoluteIncludes: 'own-tree' })),
    files: createMemoryTree(Object.fromEntries(files)),
    options,
  };
}

const listResourceAgents = ({ plan }: Translation) =>
  plan?.resources.flatMap((resource) => (resource.kind === 'primitive' ? resource.agent : [])) ?? [];

const nginxScript = '/etc/keepalived/check_nginx.sh';
const settingsWithNginxCheck = parseCompanion('checks: { chk: { service: nginx.service } }');

describe('a check with a script file', () => {
  it('is not replaced by --manage-services unless kp2pcm.yaml names its service', () => {
    const translation = translate(
      buildInputWithTrackScript(nginxScript, undefined, { manageServices: true }),
    );
    expect(listResourceAgents(translation)).not.toContain('systemd:nginx');
    expect(translation.plan?.scripts?.map(({ path }) => path)).toContain(nginxScript);
  });

  it('becomes a test of the unit that kp2pcm.yaml names, and the nodes do not need the file', () => {
    const translation = translate(
      buildInputWithTrackScript(nginxScript, undefined, {
        manageServices: true,
        companion: settingsWithNginxCheck,
      }),
    );
    expect(listResourceAgents(translation)).toContain('systemd:nginx');
    expect(translation.plan?.resources.find(({ id }) => id === 'check-chk')?.origin.rule).toBe('track-unit');
    expect(translation.plan?.scripts).toBeUndefined();
  });

  it('is offered for --manage-services once kp2pcm.yaml names its service', () => {
    const { plan } = translate(
      buildInputWithTrackScript(nginxScript, undefined, { companion: settingsWithNginxCheck }),
    );
    expect(plan?.offers).toEqual([{ check: 'check-chk', agent: 'systemd:nginx' }]);
  });

  it('gets no warning about starting Keepalived once a service replaces it', () => {
    const content = 'pidof nginx && systemctl start keepalived\n';
    expect(listDiagnosticCodes(translate(buildInputWithTrackScript(nginxScript, content)))).toContain(
      'KP383',
    );
    const options = { manageServices: true, companion: settingsWithNginxCheck };
    expect(
      listDiagnosticCodes(translate(buildInputWithTrackScript(nginxScript, content, options))),
    ).not.toContain('KP383');
  });

  it('is reported as unknown if its name in kp2pcm.yaml matches no tracked vrrp_script', () => {
    const companion = parseCompanion('checks: { chk2: { service: nginx } }');
    const { diagnostics } = translate(buildInputWithTrackScript(nginxScript, undefined, { companion }));
    expect(diagnostics.filter(({ code }) => code === 'KP439')).toMatchObject([{ help: 'known names: chk' }]);
  });

  it.each(['keepalived', 'keepalived.service', '-x', 'a b'])(
    'cannot have %j as its service in kp2pcm.yaml',
    (unit) => {
      expect(
        listDiagnosticCodes(readCompanion(`checks: { chk: { service: "${unit}" } }`, 'kp2pcm.yaml')),
      ).toEqual(['KP433']);
    },
  );
});

describe('kp2pcm init', () => {
  const readSuggestedSettings = (input: TranslateInput) =>
    parseCompanion((initCompanion(input).text ?? '').replace(/^# /gm, ''));

  it.each([
    [nginxScript, undefined, ['nginx']],
    ['/opt/chk-nfs-ganesha.sh', undefined, ['nfs-ganesha']],
    ['/opt/check.sh', 'if ! killall -0 squid; then\n  exit 1\nfi\n', ['squid']],
    [nginxScript, 'systemctl is-active openresty\n', ['openresty']],
    [nginxScript, 'pidof nginx && pidof haproxy\n', ['nginx', 'haproxy']],
    ['/opt/check_disk.sh', undefined, ['web']],
  ])('proposes for %s with the content %j the services %j', (file, content, services) => {
    expect(
      readSuggestedSettings(buildInputWithTrackScript(file, content)).services.map(({ name }) => name.value),
    ).toEqual(services);
  });

  it('proposes to keep a check that it has not read, because that may be a request', () => {
    const input = buildInputWithTrackScript(nginxScript);
    const translation = translate({ ...input, options: { companion: readSuggestedSettings(input) } });
    expect(listResourceAgents(translation)).toContain('systemd:nginx');
    expect(translation.plan?.resources.map(({ id }) => id)).toContain('check-chk');
  });

  it('proposes a service that replaces a restarting check without --manage-services', () => {
    const input = buildInputWithTrackScript(nginxScript, 'pidof nginx || systemctl start nginx\n');
    const translation = translate({ ...input, options: { companion: readSuggestedSettings(input) } });
    expect(listResourceAgents(translation)).toContain('systemd:nginx');
    expect(translation.plan?.resources.map(({ id }) => id)).not.toContain('check-chk');
  });
});
