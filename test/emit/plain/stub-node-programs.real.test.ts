import { expect, it, onTestFinished } from 'vitest';
import { listVariants } from '../../all-inputs.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { PlainWorld } from './plain-world.ts';

// other-arping.real.test.ts has the real programs.
it.each([true, ...listVariants(false)])(
  "the plain scripts choose and check the sender if lb2 has Debian's other arping: %s",
  (isOther) => {
    const world = PlainWorld.create(renderVrrpPair());
    onTestFinished(() => world.remove());
    const hook = `case "$STUB_NODE $name $*" in
    'lb2 arping -h') if ${isOther}; then echo 'ARPing 2.23, by Thomas Habets <thomas@habets.se>'; fi ;;
    *'new.xml resource create'*) cp "$STUB_WORLD/planned-cib" new.xml ;;
    *'new.xml resource unmanage'*) cp new.xml "$STUB_WORLD/built.xml" ;;
  esac`;
    world.writeFile('hook', `${hook}\n${world.readFile('hook')}`);
    const cib = world.runToEnd('migrate.sh').readFile('built.xml');
    expect([cib?.includes('cidr_netmask'), cib?.includes('arp_sender')]).toEqual([true, !isOther]);
    // The simulated cluster always has the unchanged plan, as if arping had been replaced after the migration.
    expect(world.run('check.sh').output.includes('the arping of lb2 cannot announce')).toBe(isOther);
  },
);

it('the plain migrate.sh warns of a check that asks systemd', () => {
  const before = 'vrrp_script web {\nscript "systemctl is-active nginx"\n}\n';
  const world = PlainWorld.create(renderVrrpPair({ before, lines: 'track_script {\nweb\n}' }));
  onTestFinished(() => world.remove());
  expect(world.run('migrate.sh', { typed: 'no' }).output).toContain(
    'lb2: Warning: the check check-web asks systemd',
  );
});
