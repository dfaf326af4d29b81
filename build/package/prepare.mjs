// npm runs this after `npm ci`, and before it packs or installs this repository.
import { execSync } from 'node:child_process';
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';

const { npm_config_global: isGlobal, _PACOTE_NO_PREPARE_: isOfGit } = process.env;
// Work around two bugs of `npm install --global GIT-URL` (npm/cli#8440 and #3692):
// 1. npm installs only a symbolic link to a temporary clone, so replace the link with a real directory.
// 2. npm does not install the build dependencies, so run `npm ci`.
if (isGlobal && isOfGit) {
  const place = join(execSync('npm root --global', { encoding: 'utf8' }).trim(), 'kp2pcm');
  rmSync(place);
  mkdirSync(place);
  execSync('npm ci --no-global --ignore-scripts', { stdio: 'inherit' });
}
execSync('npm run build', { stdio: 'inherit' });
