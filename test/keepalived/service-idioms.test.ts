import { describe, expect, it } from 'vitest';
import { recogniseServiceOrPingCheck } from '../../src/keepalived/services/service-idioms.ts';
import { hostileTexts } from '../emit/sample-plans.ts';

const buildExpectedServiceCheck = (unit: string, isGuess: boolean) => ({ kind: 'service', unit, isGuess });
const buildExpectedPingCheck = (host: string, source?: string) => ({
  kind: 'ping',
  host,
  ...(source && { source }),
});

describe('a track script command', () => {
  it.each([
    [['killall', '-0', 'haproxy'], buildExpectedServiceCheck('haproxy', true)],
    [['/usr/bin/killall', '-q', '-s', '0', 'nginx'], buildExpectedServiceCheck('nginx', true)],
    [['/usr/bin/pkill', '-0', 'haproxy'], buildExpectedServiceCheck('haproxy', true)],
    [['pidof', 'haproxy'], buildExpectedServiceCheck('haproxy', true)],
    [['/sbin/pidof', '-s', '-x', '/usr/sbin/haproxy'], buildExpectedServiceCheck('haproxy', true)],
    [['pgrep', '-x', 'mariadbd'], buildExpectedServiceCheck('mariadb', true)],
    [['/usr/bin/pgrep', 'postgres'], buildExpectedServiceCheck('postgresql', true)],
    [['systemctl', 'is-active', '--quiet', 'nginx.service'], buildExpectedServiceCheck('nginx', false)],
    [['systemctl', 'status', 'haproxy@main'], buildExpectedServiceCheck('haproxy@main', false)],
    [['/usr/sbin/service', 'mysql', 'status'], buildExpectedServiceCheck('mysql', false)],
    [['/etc/init.d/named', 'status'], buildExpectedServiceCheck('named', false)],
    [['/bin/sh', '-c', 'killall -0 haproxy'], buildExpectedServiceCheck('haproxy', true)],
    [['sh', '-c', 'pidof haproxy >/dev/null 2>&1'], buildExpectedServiceCheck('haproxy', true)],
    [
      ['/usr/bin/bash', '-c', ' exec systemctl is-active nginx &> /dev/null '],
      buildExpectedServiceCheck('nginx', false),
    ],
    [['ping', '-c1', '192.0.2.1'], buildExpectedPingCheck('192.0.2.1')],
    [['/bin/ping', '-c', '2', '-W', '1', '-q', 'gw.example.com'], buildExpectedPingCheck('gw.example.com')],
    [
      ['ping6', '-c1', '-I', '2001:db8::1', '2001:db8::2'],
      buildExpectedPingCheck('2001:db8::2', '2001:db8::1'),
    ],
  ])('%j is recognised as a service check or a ping', (argv, expected) => {
    expect(recogniseServiceOrPingCheck({ argv })).toEqual(expected);
  });

  it.each([
    [['killall', 'haproxy']],
    [['killall', '-9', 'haproxy']],
    [['killall', '-0', 'haproxy', 'nginx']],
    [['killall', '-0', '-u', 'www', 'haproxy']],
    [['pkill', '-0', '-f', 'haproxy']],
    [['pgrep', '-f', 'haproxy']],
    [['pgrep', '-u', 'root', 'haproxy']],
    [['pidof']],
    [['systemctl', 'restart', 'haproxy']],
    [['systemctl', 'is-active', 'a', 'b']],
    [['systemctl', 'is-active', 'srv.mount']],
    [['service', 'haproxy', 'restart']],
    [['ping', '192.0.2.1']],
    [['ping', '-c1', '192.0.2.1', '192.0.2.2']],
    [['/opt/bin/pidof', 'haproxy']],
    [['sh', '-c', 'pidof haproxy || systemctl start haproxy']],
    [['sh', '-c', 'pidof haproxy; true']],
    [['sh', '-c', 'pidof $NAME']],
    [['sh', '/etc/keepalived/check.sh']],
    [['/etc/keepalived/check.sh']],
    [[]],
    ...hostileTexts.flatMap((text) => [
      [['pidof', text]],
      [['systemctl', 'is-active', text]],
      [['ping', '-c1', text]],
    ]),
  ])('%j is not recognised as a simple service check or ping', (argv) => {
    expect(recogniseServiceOrPingCheck({ argv })).toBeUndefined();
  });
});
