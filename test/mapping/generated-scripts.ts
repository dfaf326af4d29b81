import * as fc from 'fast-check';

const pick = (...texts: string[]) => fc.constantFrom(...texts);

/** Replaces each `§` in one of the templates with a text from the arbitrary at the same position. */
const fill = (templates: readonly string[], ...parts: fc.Arbitrary<string>[]) =>
  fc
    .tuple(pick(...templates), ...parts)
    .map(([template, ...texts]) => template.replace(/§/g, () => texts.shift() ?? ''));

/** Generates conditions whose result differs between nodes or over time. `site` is a directory of the test. */
function createOutsideConditions(site: string) {
  const value = pick(
    ...['$(hostname -s)', '$HOSTNAME', '`hostname`', '$(date +%H)', '$(pgrep -c nginx)', '$4', '$DRAIN'],
    ...['${DRAIN:-0}', '${DRAIN:+1}', '${#DRAIN}', '$(pidof nginx)', `$(cat ${site}/drain)`, '$((DRAIN))'],
    ...[`$(echo ${site}/flag*)`, '${HOSTNAME#n}', '$(basename "$HOSTNAME")', '$(dirname "$DRAIN/x")'],
  );
  const constant = pick('0', '1', 'n1', 'n2', '2');
  return fc.oneof(
    {
      arbitrary: fill(['[ "§" = § ]', '[ "§" != § ]', '[[ § == § ]]', '[ "§" -gt § ]'], value, constant),
      weight: 3,
    },
    fill(['[ "§" -eq 0 ]', '[ "§" -ne 0 ]', '[ -n "§" ]', '[[ -z § ]]', '(exit "§")', '(( § ))'], value),
    fill(
      ['{ v=§; [ "$v" = § ]; }', 'case § in §) true ;; *) false ;; esac', 'echo § | grep -q §'],
      value,
      constant,
    ),
    fill(
      ['[[ -d /data || § == § ]]', '[[ § != § && -d /data ]]', '[ -d /data -o "§" = § ]'],
      value,
      constant,
    ),
    pick(
      ...[`[ -e ${site}/flag1 ]`, `[[ -s ${site}/drain ]]`, `cd ${site}/www`, `read -r v <${site}/drain`],
      ...[`( for f in ${site}/flag*; do [ "$f" = "${site}/flag*" ]; done )`, `: <${site}/flag1`],
      ...[`( set -- ${site}/flag*; [ $# -gt 1 ] )`, `{ . ${site}/settings; [ "$SWITCH" = on ]; }`],
      ...[`{ . ${site}/settings; is_on; }`, '( : "${DRAIN:?}" )', '( set -u; logger "$DRAIN" )'],
      ...['{ v=$DRAIN; shift "$v"; }', 'printf %d "$HOSTNAME"', 'hostname -f', 'v=$(hostname -f)'],
      ...['grep -q nfs4 /proc/mounts', 'mountpoint -q /other', 'pidof certbot'],
    ),
  );
}

const harmlessLine = pick(
  ...[
    'logger -t ha "on $HOSTNAME"',
    'echo "$(date +%H) $1"',
    ':',
    'v=1',
    'set -e',
    'set -o pipefail',
    'sync',
  ],
  ...[
    '[ "$#" -gt 9 ] && exit 1',
    'v=$(hostname -s)',
    'printf "%s\\n" "$HOSTNAME"',
    'for v in a b; do echo $v; done',
  ],
);

/** Generates scripts around a core. Most of them have one more line, which may depend on the node. */
function createScripts(site: string, core: fc.Arbitrary<string>, ownCondition: fc.Arbitrary<string>) {
  const condition = fc.oneof({ arbitrary: createOutsideConditions(site), weight: 3 }, ownCondition);
  const guard = fc.oneof(
    {
      arbitrary: fill(['§ && exit §', '§ || exit §', 'if ! §; then exit §; fi'], condition, pick('0', '1')),
      weight: 4,
    },
    fill(
      [
        'set -e; §',
        'ask() { §; }; ask || exit 1',
        '§; [ $? -eq 0 ] || exit 1',
        'go=true; § || go=false; $go || exit 1',
      ],
      condition,
    ),
    pick(
      'sleep 90',
      'logger -n loghost up',
      `echo 1 >${site}/state`,
      'systemctl start smbd',
      '( sleep 30; sync ) &',
    ),
  );
  const extra = fc.oneof({ arbitrary: guard, weight: 3 }, harmlessLine);
  return fc.oneof(
    { arbitrary: fill(['§\n§\n§\n'], harmlessLine, extra, core), weight: 4 },
    fill(['main() {\n§\n§\n}\nmain "$@"\n', '(\n§\n§\n)\n'], extra, core),
    fill(['if §; then\n§\nfi\n', '§ && {\n§\n}\n'], condition, core),
  );
}

/** Generates check scripts that test nginx. */
export function createCheckScripts(site: string) {
  const test = pick(
    'pidof nginx >/dev/null',
    'pgrep -x nginx',
    'killall -0 nginx',
    'systemctl is-active -q nginx',
  );
  const core = fc.oneof(
    {
      arbitrary: fill(
        [
          ...['§', '§ || exit 1\nexit 0', 'if §; then exit 0; else logger down; exit 1; fi', '§\nexit $?'],
          ...['§\nif [ $? -ne 0 ]; then exit 2; fi', '§\nv=$?\nlogger $v\nexit $v'],
        ],
        test,
      ),
      weight: 6,
    },
    fill(['! §', '§\nlogger done', '§\n[ $? -ne 1 ]', '§ | logger', '[ "$(pgrep -c nginx)" -ge 3 ]'], test),
  );
  return createScripts(site, core, test);
}

/** Generates notify scripts that mount /dev/sdb1 on /data in MASTER. */
export function createMountScripts(site: string) {
  const isMounted = pick('mountpoint -q /data', 'grep -qs " /data " /proc/mounts', 'mount | grep -q /data');
  const core = fill(
    [
      'case $3 in\nMASTER) § || mount /dev/sdb1 /data ;;\n*) umount /data ;;\nesac',
      'if [ "$3" = MASTER ]; then mount /dev/sdb1 /data; elif §; then sleep 1; umount /data; fi',
    ],
    isMounted,
  );
  return createScripts(site, core, isMounted);
}
