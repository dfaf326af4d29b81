import { formatVersionWithChecksum, thisBuild } from '../../../src/emit/build-identity.ts';
import { libraryName } from '../../../src/emit/output-files.ts';
import { selectPartsOfPage } from '../../script-loader.ts';
import { CollectedNodes } from '../services/migration.ts';
import { type Form, getOwnAddress, listKeepalivedFiles, listNodes } from './forms.ts';

const writeFacts = ({ units }: Form, name: string): string =>
  JSON.stringify({
    ...{ format: 'kp2pcm-facts/1', name, keepalived: { configuration: '/etc/keepalived/keepalived.conf' } },
    addresses: [{ interface: 'eth0', address: getOwnAddress(name), prefixLength: 24 }],
    ...{ servers: [], units, programs: ['/usr/bin/systemctl'], missing: [] },
  });

type Files = { name: string; text: string }[];

function writeFiles(form: Form, write: (collected: CollectedNodes) => Files, suffix = '.sh'): Files {
  const collected = new CollectedNodes(listNodes(form), (node) => ({
    ...listKeepalivedFiles(form, node),
    ...(form.units && { '/kp2pcm-facts.json': writeFacts(form, node) }),
  }));
  try {
    if (form.settings) collected.addSettings(JSON.stringify(form.settings));
    return write(collected).filter(({ name }) => name.endsWith(suffix));
  } finally {
    collected.remove();
  }
}

/** Returns the scripts that these sources, or the checkout of another release, write for a form. */
export const translateForm = (form: Form, release?: string): Files =>
  writeFiles(form, (collected) =>
    collected[form.usesMainCommand ? 'translateOneFile' : 'translate'](form.options, release),
  );

export const writeReportOfForm = (form: Form): string =>
  writeFiles(form, (collected) => collected.translate(form.options), 'MIGRATION.md')[0]?.text ?? '';

/** Returns the scripts that the installed package makes of the output directory of a release, or of one file. */
export const regenerateForm = (form: Form, release?: string): Files =>
  writeFiles(form, (collected) => {
    if (form.usesMainCommand) return collected.translateOneFile(form.options, collected.installPackage());
    collected.translate(form.options, release);
    return collected.regenerate();
  });

/** Removes the version and the checksums. These change even with the templates of other plans. */
export const omitBuildIdentity = (script: string): string =>
  script
    .replace(/^#.*/gm, (comment) => comment.replace(formatVersionWithChecksum(thisBuild), ''))
    .replace(/^(?:LIBRARY|PARTS)_SHA256=.*\n/gm, '');

/**
 * Returns the scripts of a form without what identifies the build, and of the library only the parts that the form uses.
 * A result of `test:all` depends on them.
 */
export function identifyForm(form: Form): Files {
  const files = translateForm(form);
  const page = files.find(({ name }) => name === 'migrate.sh')?.text ?? '';
  return files.map(({ name, text }) => ({
    name,
    text: omitBuildIdentity(name === libraryName ? selectPartsOfPage(page, text) : text),
  }));
}
