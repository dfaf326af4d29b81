// A reviewer of a pull request has only MIGRATION.md. The texts in it are shared with the terminal and plan.json, where
// they name the report and the pages of the manual as files. This file turns those names into links inside the report.

import { getOwnProperty } from '../../../grammar/source/own-property.ts';

/** What a reviewer needs to know of each page that the report may cite. */
const pageSummaries: Readonly<Record<string, string>> = {
  'fencing.md':
    'Setting up a quorum device, a watchdog or fencing devices, and the commands for an emergency. “Quorum and fencing” compares the choices. In short: `kp2pcm explain KP303`.',
  'nfs.md':
    'Moving a disk, DRBD and an NFS server with the VIPs. You declare them in kp2pcm.yaml, for which `kp2pcm init` prints a draft. The cluster then unmounts on the old node before it mounts on the new one. This needs fencing. In short: `kp2pcm explain KP502`.',
  'database.md':
    'Letting the VIPs follow the primary of a database. Either its own manager chooses the primary and a check follows it, or you declare the database under `replicated` in kp2pcm.yaml. The cluster then demotes the old primary before it promotes the new one. This needs fencing. In short: `kp2pcm explain KP573`.',
  'data.md':
    'The resources for an NFS server and for replicated data, what preflight checks for them, and what migrate.sh and rollback.sh change on the nodes.',
  'companion.md': 'The settings of kp2pcm.yaml. `kp2pcm init` prints a draft with comments for your cluster.',
};

/** The texts of a plan that an earlier release stored name a page without its folder. */
const pageOfManual = /(?<![\w/.-])docs\/(?:guide\/|reference\/|design\/)?([a-z-]+\.md)\b/g;

/** Returns the pages of the manual that a text cites, with a summary of each. */
export function listCitedPages(text: string): { readonly name: string; readonly summary: string }[] {
  const names = new Set([...text.matchAll(pageOfManual)].map(([, name = '']) => name));
  return [...names].sort().map((name) => ({ name, summary: getOwnProperty(pageSummaries, name) ?? '' }));
}

/** Replaces the names of sections, of pages of the manual and of the report itself. Code is left as it is. */
export function linkReferences(report: string): string {
  const headings = new Set([...report.matchAll(/^##+ (.+)$/gm)].map(([, heading]) => heading));
  const linkProse = (text: string): string =>
    text
      .replaceAll('” of MIGRATION.md', '”')
      .replace(/([.!?]\** |^- )?(?<![\w/.-])MIGRATION\.md\b/gm, (_, start?: string) =>
        start === undefined ? 'this report' : `${start}This report`,
      )
      .replace(pageOfManual, '[$1](#pages-of-the-manual)')
      .replace(/“([\w ,-]+)”/g, (quoted, heading: string) =>
        headings.has(heading)
          ? `[${quoted}](#${heading.toLowerCase().replaceAll(',', '').replaceAll(' ', '-')})`
          : quoted,
      );
  return report
    .split(/(^```[\s\S]*?^```$|(?<!\\)`[^`\n]+`)/m)
    .map((part, index) => (index % 2 === 1 ? part : linkProse(part)))
    .join('');
}
