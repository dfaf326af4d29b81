// Real files of earlier releases. write-files.sh has made them.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { zstdDecompressSync } from 'node:zlib';

/** Each site is a working directory with the input files and the output directory `out`, as COMMIT/NAME. */
export const storedSites = {
  '0.1.0': '18ea868/pair',
  '0.2.0': '0ff15ca/pair',
  '0.3.0 with --plain': 'e812bd71/plain',
  '0.4.0': '765ec911/stopping-check',
  '0.6.0': '085739e1/collected',
  '0.7.0': '93634f6b/masked',
  '0.8.0': 'cf3738d1/settings',
  '0.9.1': '5d759954/pair',
  '1.0.0': '1a667cee/pair',
  '1.0.0 with --plain': '1a667cee/plain',
  '1.0.0 with --addresses list': '1a667cee/list',
  '1.0.0 with --addresses single': '1a667cee/single',
} as const;

export type StoredSite = keyof typeof storedSites;

const archive = zstdDecompressSync(readFileSync(new URL('0.1.0-to-1.0.0.tar.zst', import.meta.url)));

const extract = (...words: readonly string[]): string =>
  execFileSync('tar', ['-xf', '-', ...words], { input: archive, encoding: 'utf8' });

export function extractStoredSite(site: StoredSite, directory: string): void {
  extract('-C', directory, '--no-same-owner', '--strip-components=3', `./${storedSites[site]}`);
}

export const readStoredFile = (site: StoredSite, path: string): string =>
  extract('-O', `./${storedSites[site]}/${path}`);
