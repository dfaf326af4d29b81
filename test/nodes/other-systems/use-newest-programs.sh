#!/usr/bin/env bash
# Runs on a node with the image of newest-image.sh. Selects uutils and sudo-rs, as Ubuntu 26.04 does.
set -euo pipefail

for program in /usr/lib/cargo/bin/coreutils/*; do
  # Ubuntu keeps these three from GNU.
  if [[ ${program##*/} != @(cp|mv|rm) ]]; then cp -s --remove-destination "$program" /usr/bin/; fi
done

# Debian's package of sudo-rs has neither the name nor the configuration of sudo.
ln -sf sudo-rs /usr/bin/sudo
printf '@include common-%s\n' auth account session-noninteractive >/etc/pam.d/sudo
printf '%s\n' 'Defaults secure_path="/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin"' '%sudo ALL=(ALL:ALL) ALL' >/etc/sudoers
chmod 440 /etc/sudoers
