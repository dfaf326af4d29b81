import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { groupedBy } from '../../../grammar/source/grouped.ts';
import { companionFindings } from '../../companion/findings.ts';
import type { NfsExport, Service } from '../../companion/service-shape.ts';

/** More exports than a companion file can have. */
const step = 10_000;

/**
 * The fsid of each export: the given one, or its place, from 1. If another export has that number, it is raised by a step
 * beyond all places, so that no third export changes its number, however many are added.
 */
export function fsidsOf(exports: readonly Pick<NfsExport, 'fsid'>[]): string[] {
  const given = new Set(exports.flatMap(({ fsid }) => (fsid ? [plain(fsid.value)] : [])));
  return exports.map(({ fsid }, index) => {
    if (fsid) return fsid.value;
    let number = index + 1;
    while (given.has(`${number}`)) number += step;
    return `${number}`;
  });
}

/** A number or a UUID in a form that can be compared. */
function plain(fsid: string): string {
  return fsid
    .replaceAll('-', '')
    .toLowerCase()
    .replace(/^0+(?=.)/, '');
}

/** Different directories with one fsid, in any services: all may run on one node. */
export function fsidsTwice(services: readonly Service[]): Diagnostic[] {
  const known = groupedBy(services.flatMap(exportedBy), ({ fsid }) => plain(fsid));
  return [...known.values()].flatMap(([first, ...others]) =>
    // Several exports of one directory may share one.
    others
      .filter(({ directory }) => directory !== first.directory)
      .map(({ fsid, directory, at }) =>
        report(companionFindings.fsidTwice, {
          summary: `${directory} and ${first.directory} have the same fsid, ${fsid}`,
          at,
          notes: [{ text: `${first.directory} has it here`, at: first.at }],
          help: 'give each directory its own number',
        }),
      ),
  );
}

function exportedBy({ name, what, parameters }: Service) {
  if (what.kind === 'nfs') {
    const fsids = fsidsOf(what.nfs.exports);
    return what.nfs.exports.map(({ directory, fsid }, index) => ({
      fsid: fsids[index] ?? '',
      directory,
      at: fsid?.at ?? name.at,
    }));
  }
  const given = parameters.find((parameter) => parameter.name === 'fsid');
  const directory = parameters.find((parameter) => parameter.name === 'directory')?.value;
  const isExport = what.kind === 'agent' && what.agent.value === 'ocf:heartbeat:exportfs';
  if (!isExport || typeof given?.value !== 'string' || typeof directory !== 'string') return [];
  return [{ fsid: given.value, directory, at: given.at }];
}
