import { readFileSync } from 'node:fs';
import { inlineSourcedFiles } from '../../../templates/scripts/index.ts';

/** The program of kp2pcm-own-address.service, as migrate.sh installs it. */
export const ownAddressProgram = inlineSourcedFiles(
  readFileSync('templates/scripts/network/own-address-program.bash', 'utf8'),
);

/** Shell code that defines the functions of that program. All its files are then in /run. */
export const loadOwnAddressProgram = `. /dev/stdin none <<'END_OF_PROGRAM'
${ownAddressProgram.replace(/\/etc\/(?:corosync\/)?|\/var\/lib\/pacemaker\/cib\/|\/run\/kp2pcm-own-address\//g, '/run/')}END_OF_PROGRAM`;
