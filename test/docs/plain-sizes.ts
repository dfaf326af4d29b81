import { renderMarkdownTable } from '../../docs/generate/marked-blocks.ts';
import { emitArtefacts } from '../../src/emit/artefacts.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

const check = {
  before: 'vrrp_script chk {\nscript /usr/local/bin/check\n}\n',
  lines: 'track_script {\nchk\n}',
};
const pairs = {
  None: {},
  'A check script': check,
  'A check script and a notify script': { ...check, lines: `${check.lines}\nnotify /usr/local/bin/notify` },
};

const formatLineCount = (text = ''): string =>
  (Math.round((text.split('\n').length - 1) / 10) * 10).toLocaleString('en-US');

/** Returns the table of docs/guide/plain.md with the lengths of the plain scripts. */
export function renderPlainSizeTable(): string {
  const rows = Object.entries(pairs).map(([label, pair]) => {
    const files = emitArtefacts(planNodes(renderVrrpPair(pair), { plain: true }).plan);
    const [migrate, ...others] = ['migrate.sh', 'check.sh', 'rollback.sh'].map(
      (script) => files.find(({ name }) => name === script)?.text,
    );
    return [label, ...[migrate?.split('# === Appendix')[0], migrate, ...others].map(formatLineCount)];
  });
  return renderMarkdownTable(
    ['Your scripts', 'Steps of migrate.sh', 'All of migrate.sh', 'check.sh', 'rollback.sh'],
    rows,
  );
}
