// Gives the plain scripts the files and the service of templates/scripts/network/own-address-setup.sh.
import type { Plan } from '../../plan/plan.ts';
import { copyScriptPart, copyShellFunctions } from './copied-functions.ts';

export function collectValuesForOwnAddress(plan: Plan) {
  return {
    fencing: plan.cluster.fencing === 'none' ? 'unfenced' : 'fenced',
    tokenMs: plan.cluster.fencing === 'devices' && `${plan.cluster.tokenMs}`,
    code: [
      copyScriptPart('own-address-files'),
      copyScriptPart('own-address-program'),
      ...(plan.cluster.quorumDevice ? [copyShellFunctions(['node_pin_quorum_device'])] : []),
    ].join('\n'),
  };
}

export function listCommandsToRemoveOwnAddressService({ cluster }: Plan): string[] {
  const unit = '/etc/systemd/system/kp2pcm-own-address.service';
  return [
    `test ! -s ${unit} || systemctl stop kp2pcm-own-address`,
    `rm -f ${unit} /etc/systemd/system/corosync.service.d/kp2pcm.conf`,
    'rm -f /etc/systemd/system/pcsd.service.d/kp2pcm.conf /etc/systemd/system/pcsd-ruby.service.d/kp2pcm.conf',
    'rm -f /usr/local/sbin/kp2pcm-own-address /etc/kp2pcm-own-address.conf /etc/sysctl.d/60-kp2pcm.conf',
    ...(cluster.quorumDevice
      ? ['! grep -qs " # kp2pcm$" /etc/hosts || sed -i --follow-symlinks "/ # kp2pcm$/d" /etc/hosts']
      : []),
  ];
}
