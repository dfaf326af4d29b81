import { afterAll, describe, expect, it } from 'vitest';
import { listVariants } from '../../all-inputs.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { copyForTest, describeHealthyState, PlainWorld } from './plain-world.ts';

const pair = PlainWorld.create(renderVrrpPair({ lines: 'notify /etc/keepalived/notify.sh' }));
const migrated = pair.copy().runToEnd('migrate.sh');
afterAll(() => {
  for (const world of [pair, migrated]) world.remove();
});

describe('with a notify script, the plain migrate.sh', () => {
  it('tells the notify agent the state of each node before Pacemaker starts the agent', () => {
    const changes = migrated.listChanges();
    const last = changes.indexOf('lb2: systemctl kill --signal=SIGKILL keepalived.service');
    expect(changes.slice(last + 1, last + 4)).toEqual([
      'lb1: notify adopt MASTER',
      'lb2: notify adopt BACKUP',
      expect.stringMatching(/^lb1: pcs resource manage .*notify-VI_1-clone/),
    ]);
  });

  it.each([
    [
      'starts Keepalived',
      'nodes/lb2/etc/keepalived/notify.sh',
      'systemctl restart keepalived\n',
      'a script starts',
    ],
    [
      'stays in the foreground',
      'children-of-keepalived-lb2',
      '  600 /bin/sh notify.sh\n',
      'foreground on lb2',
    ],
  ])('stops and changes nothing if the script %s', (_, file, text, message) => {
    const world = copyForTest(pair);
    world.writeFile(file, text);
    expect(world.run('migrate.sh')).toEqual({ status: 1, output: expect.stringContaining(message) });
    expect(world.listChanges()).toEqual([]);
  });
});

describe('the plain rollback.sh starts the MASTER without its notify script, and then loads the script', () => {
  function expectQuietRollback(world: PlainWorld): void {
    expect(world.runToEnd('rollback.sh').describeState()).toEqual(describeHealthyState('keepalived'));
    expect(world.readFile('loads')?.match(/.+/g)).toEqual([
      'lb1 starts without notify scripts',
      'lb1 reloads with notify scripts',
      'lb2 starts with notify scripts',
    ]);
    expect(world.listLeftoverFiles()).toEqual([]);
  }

  function expectQuietSecondRun(world: PlainWorld): void {
    expect(world.run('rollback.sh')).toEqual({
      status: 1,
      output: expect.stringContaining('run rollback.sh again'),
    });
    world.removeInjectedFault();
    expectQuietRollback(world);
  }

  it('if no command fails', () => expectQuietRollback(copyForTest(migrated)));

  it('if Keepalived takes the VIP later than an election needs', () => {
    const world = copyForTest(migrated);
    world.writeFile(
      'fault',
      `case "$name $1" in
        'systemctl start') in_turn take_away lb1 192.0.2.1 eth0 ;;
        'sleep '*) if [[ -v has_slept ]]; then in_turn react; else has_slept=yes; fi ;;
      esac\n`,
    );
    expectQuietRollback(world);
  });

  it.each([
    ...listVariants('mount --bind /run/kp2pcm-quiet-start/1 /etc/keepalived/keepalived.conf'),
    'systemctl start keepalived.service',
    'umount --lazy /etc/keepalived/keepalived.conf',
  ])('in a second run, after a failure of %s', (command) => {
    const world = copyForTest(migrated);
    world.injectFault(`lb1: ${command}`);
    expectQuietSecondRun(world);
  });

  it('with a signal, if the reload fails', () => {
    const world = copyForTest(migrated);
    world.injectFault('lb1: systemctl reload keepalived.service');
    expectQuietRollback(world);
  });

  it('in a second run, if the reload and the signal both fail', () => {
    const world = copyForTest(migrated);
    world.writeFile(
      'fault-before',
      `case "$name $*" in 'systemctl reload '* | *--signal=HUP*) stub_status=1 ;; esac\n`,
    );
    expectQuietSecondRun(world);
  });
});

describe('if keepalived.conf includes other files, the plain rollback.sh', () => {
  function rollBack(line: string) {
    const world = copyForTest(migrated);
    world.writeFile('nodes/lb1/etc/keepalived/keepalived.conf', `${line}\nnotify /bin/tell\n`);
    world.writeFile('nodes/lb1/etc/keepalived/other.conf', 'notify_backup /bin/stop\n');
    const { status, output } = world.run('rollback.sh');
    expect(status, output).toBe(0);
    return { output, hidden: world.listCalls('mount').map(({ words }) => words[2]?.split('/').at(-1)) };
  }

  it('hides their notify lines too', () => {
    expect(rollBack('@lb1 include oth*.conf\nscript "/bin/check --include $web"')).toEqual({
      output: expect.not.stringContaining('Warning'),
      hidden: ['keepalived.conf', 'other.conf'],
    });
  });

  it('warns before it asks, and hides no notify line, if it cannot list them', () => {
    expect(rollBack('include $DIRECTORY/other.conf')).toEqual({
      output: expect.stringMatching(/Warning: .* on lb1.*notify_backup.*Type yes to continue/s),
      hidden: [],
    });
  });
});
