import type { Plan } from '../plan/plan.ts';
import { visibleLine } from '../shell/quote-text.ts';
import { wrapText } from './escaped-text.ts';
import { renderTemplate } from './render.ts';

/** install-files.sh: installs the agents and other files of a plan on the node where it runs. */
export function installFilesScript({ files, nodes, sources, planId }: Plan): string {
  const names = nodes.map(({ name }) => name);
  const differsByNode = files.some(({ node }) => node !== undefined);
  const paragraphs = [
    `Made by kp2pcm from ${sources.join(', ')}; plan ${planId}.`,
    'This script installs the agents and other files that the configuration of --emit pcs, cib, crmsh or ansible needs. Run it as root on every node before you load that configuration, for example with the module ansible.builtin.script. It needs neither pcs nor ssh, and it starts nothing. If DESTDIR is set, the files are written below that directory.',
    ...(differsByNode
      ? [
          'The nodes get different files. If uname -n does not print the name of the node, give that name as an argument.',
        ]
      : []),
  ];
  return renderTemplate('install-files.sh', {
    head: paragraphs.flatMap((text) => wrapText(visibleLine(text), 100, '  ')),
    nodes: differsByNode ? names : [],
    nodeList: names.join(' or '),
    files: files.map(({ node = null, ...file }) => ({ ...file, node, why: visibleLine(file.why) })),
    hasUnits: files.some(({ path }) => path.startsWith('/etc/systemd/')),
  });
}
