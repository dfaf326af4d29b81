import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { askForUnits } from '../../src/collect/named-units.ts';

const functions = readFileSync(new URL('../../src/collect/node-functions.sh', import.meta.url), 'utf8');

/** The node has web.service, which www.service is an alias of, and a unit for bash that does not run this shell. */
const systemctl = `systemctl() {
  case $2:$4 in
    *LoadState:web.service | *LoadState:www.service | *LoadState:bash.service) echo LoadState=loaded ;;
    *LoadState:off.service | *LoadState:init.service) echo LoadState=loaded ;;
    *LoadState:silent.service) return 1 ;;
    *LoadState:*) echo LoadState=not-found ;;
    *Id:www.service) echo Id=web.service ;;
    *Id:*) echo "Id=$4" ;;
    *ActiveState*:web.service) printf '%s\\n' Type=notify MainPID=7 RemainAfterExit=no ActiveState=active ;;
    *ActiveState*:off.service) printf '%s\\n' Type=notify MainPID=0 RemainAfterExit=no ActiveState=failed ;;
    *ActiveState*:init.service) printf '%s\\n' Type=forking MainPID=0 RemainAfterExit=yes ActiveState=active ;;
    *TimeoutStopUSec*) printf '%s\\n' Restart=no RestartUSec=100ms 'TimeoutStopUSec=1min 30.5s' ;;
  esac
}`;

const ask = async (code: string): Promise<string[]> =>
  execFileSync('bash', [], { input: `${functions}\n${systemctl}\n${code}\n`, encoding: 'utf8' })
    .trimEnd()
    .split('\n');

it('collect records the real name and the stop time of a unit, and which services have no unit', async () => {
  const services = [
    { unit: 'www' },
    { unit: 'web', process: 'not-running' },
    { unit: 'absent' },
    { unit: 'silent' },
  ];
  expect(await askForUnits([...services, { unit: 'bash', process: 'bash' }], ask)).toEqual([
    { name: 'www', unit: 'web', state: 'running', stopTimeoutMs: 90_500 },
    { name: 'web', unit: 'web', state: 'running', stopTimeoutMs: 90_500 },
    { name: 'absent' },
    { name: 'bash' },
  ]);
});

it('collect records which units are idle or never fail, but no state that changes with a failover', async () => {
  const units = await askForUnits(
    [{ unit: 'off' }, { unit: 'init' }, { unit: 'off', movesWithVips: true }],
    ask,
  );
  expect(units?.map(({ state }) => state)).toEqual(['idle', 'never-fails', undefined]);
});
