// The texts of the report and the runbook are shared with the terminal and plan.json, where they name sections and
// files. This file turns the names of sections into links. A page of the manual gets no link, because the manual is
// installed with kp2pcm, and is not in the repository of the reader.

import { getOwnProperty } from '../../../grammar/source/own-property.ts';

/** What a reviewer needs to know of each page that the report may cite. */
const pageSummaries: Readonly<Record<string, string>> = {
  'fencing.md':
    'Setting up a quorum device, a watchdog or fencing devices, and the commands for an emergency. “Protection from split brain” compares the choices. In short: `kp2pcm explain KP303`.',
  'nfs.md':
    'Moving a disk, DRBD and an NFS server with the VIPs. You declare them in kp2pcm.yaml, for which `kp2pcm init` prints a draft. The cluster then unmounts on the old node before it mounts on the new one. This needs fencing. In short: `kp2pcm explain KP502`.',
  'database.md':
    'Letting the VIPs follow the primary of a database. Either its own manager chooses the primary and a check follows it, or you declare the database under `replicated` in kp2pcm.yaml. The cluster then demotes the old primary before it promotes the new one. This needs fencing. In short: `kp2pcm explain KP573`.',
  'data.md':
    'The resources for an NFS server and for replicated data, what preflight checks for them, and what migrate.sh and rollback.sh change on the nodes.',
  'companion.md': 'The settings of kp2pcm.yaml. `kp2pcm init` prints a draft with comments for your cluster.',
};

const pageOfManual = /(?<![\w/.-])docs\/(?:guide|reference|design)\/([a-z-]+\.md)\b/g;

/** Returns the pages of the manual that a text cites, with a summary of each. */
export function listCitedPages(text: string): { readonly name: string; readonly summary: string }[] {
  const names = new Set([...text.matchAll(pageOfManual)].map(([, name = '']) => name));
  return [...names].sort().map((name) => ({ name, summary: getOwnProperty(pageSummaries, name) ?? '' }));
}

/** Maps each heading of the documents to the name of the file that has it. */
export function indexHeadings(textsByName: Readonly<Record<string, string>>): ReadonlyMap<string, string> {
  return new Map(
    Object.entries(textsByName).flatMap(([name, text]) =>
      [...text.matchAll(/^##+ (.+)$/gm)].map(([, heading = '']) => [heading, name] as const),
    ),
  );
}

/** Replaces the names of sections, of pages of the manual and of the report itself. Code is left as it is. */
export function linkReferences(
  name: string,
  document: string,
  filesByHeading: ReadonlyMap<string, string>,
): string {
  const linkHeading = (quoted: string, heading: string): string => {
    const file = filesByHeading.get(heading);
    const anchor = heading.toLowerCase().replaceAll(',', '').replaceAll(' ', '-');
    return file === undefined ? quoted : `[${quoted}](${file === name ? '' : file}#${anchor})`;
  };
  const linkProse = (text: string): string =>
    (name === 'MIGRATION.md' ? replaceNameOfReport(text) : text)
      .replace(pageOfManual, '$1 in the manual')
      .replace(/“([\w ,-]+)”/g, linkHeading);
  return document
    .split(/(^```[\s\S]*?^```$|(?<!\\)`[^`\n]+`)/m)
    .map((part, index) => (index % 2 === 1 ? part : linkProse(part)))
    .join('');
}

function replaceNameOfReport(text: string): string {
  return text.replace(/([.!?]\** |^- )?(?<![\w/.-])MIGRATION\.md\b/gm, (_, start?: string) =>
    start === undefined ? 'this report' : `${start}This report`,
  );
}
