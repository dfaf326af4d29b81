import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Returns a program that answers as attrd_updater 2.1.5 does in real-answers.ts. It keeps each node attribute in the
 * file FOLDER/ATTRIBUTE/NODE.
 */
export const buildAttrdUpdaterStub = (folder: string, localNode: string): string => `#!/bin/sh
node=$OCF_RESKEY_CRM_meta_on_node action= value=
while [ $# -gt 0 ]; do
  case $1 in
    -N | --node) node=$2 ;;
    -n | --name) name=$2 ;;
    -U | --update) action=write value=$2 ;;
    -D | --delete) action=write ;;
    -Q | --query) action=query ;;
  esac
  shift
done
values=${folder}/$name
case $action in
  write)
    [ -d "$values" ] || mkdir -p "$values"
    echo "$value" >"$values/\${node:-${localNode}}" ;;
  query)
    [ -d "$values" ] || exit 78
    for file in "$values"/\${node:-*}; do
      value=
      [ ! -e "$file" ] || read -r value <"$file"
      printf 'name="%s" host="%s" value="%s"\\n' "$name" "\${file##*/}" "$value"
    done ;;
esac
`;

export function setStubbedAttribute(folder: string, name: string, node: string, value: string): void {
  mkdirSync(join(folder, name), { recursive: true });
  writeFileSync(join(folder, name, node), value);
}
