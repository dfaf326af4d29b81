import { expect, it } from 'vitest';
import { copyShellFunctions } from '../../../src/emit/targets/copied-functions.ts';
import { planNodes } from '../../memory-tree.ts';
import { requireRoot } from '../../require-tool.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { runIsolatedScript } from '../isolated-script.ts';

it.skipIf(!requireRoot('the script belongs to another account'))(
  'the owner of a script can run the copy that migrate.sh installs, also through a link',
  () => {
    const code = `${copyShellFunctions(['node_install_script_copy'])}
      mount -t tmpfs none /var/lib
      printf '#!/bin/sh\\necho original\\n' >check; chown nobody check; chmod 750 check; ln -s check link
      node_install_script_copy "$PWD/link" 2 original copy
      stat -c '%U %a' check.kp2pcm
      chroot --userspec=nobody / "$PWD/link.kp2pcm"`;
    expect(runIsolatedScript(planNodes(renderVrrpPair()).plan, 'migrate.sh', code)).toBe(
      'nobody 750\ncopy\n',
    );
  },
);
