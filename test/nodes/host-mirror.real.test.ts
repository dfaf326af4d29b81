import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';

const release = readFileSync('/etc/os-release', 'utf8');
const suite = /^VERSION_CODENAME=(\w+)$/m.exec(release)?.[1];

it.skipIf(!/^ID=debian$/m.test(release))(
  'the node image comes from the mirror of Debian, although another repository of that suite is listed first',
  () => {
    const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-apt-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    mkdirSync(join(folder, 'lists'));
    const architecture = execFileSync('dpkg', ['--print-architecture'], { encoding: 'utf8' }).trim();
    const sources = [
      ['vendor.example', 'Vendor', 'stable'],
      ['mirror.example', 'Debian', 'main'],
    ].map(([host, origin, component]) => {
      const start = join(folder, 'lists', `${host}_debian_dists_${suite}`);
      writeFileSync(`${start}_Release`, `Origin: ${origin}\nLabel: ${origin}\nCodename: ${suite}\n`);
      writeFileSync(`${start}_${component}_binary-${architecture}_Packages`, '');
      return `deb [trusted=yes] http://${host}/debian ${suite} ${component}\n`;
    });
    writeFileSync(join(folder, 'sources.list'), sources.join(''));
    const settings = {
      'Dir::Etc::sourcelist': join(folder, 'sources.list'),
      'Dir::Etc::sourceparts': '-',
      'Dir::Etc::parts': join(folder, 'lists', 'none'),
      'Dir::State::lists': join(folder, 'lists'),
      'Dir::State::status': '/dev/null',
      'Dir::Cache': folder,
    };
    const lines = Object.entries(settings).map(([name, value]) => `${name} "${value}";\n`);
    writeFileSync(join(folder, 'apt.conf'), lines.join(''));
    const output = execFileSync('bash', ['src/cli/nodes/programs/host-mirror.sh', 'trixie'], {
      encoding: 'utf8',
      stdio: 'pipe',
      env: { ...process.env, APT_CONFIG: join(folder, 'apt.conf') },
    });
    expect(output).toBe('http://mirror.example/debian/ main\n');
  },
);
