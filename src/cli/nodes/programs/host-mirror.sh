#!/usr/bin/env bash
# Usage: host-mirror.sh SUITE
# Prints `URL COMPONENTS` for the mirror of the host's distribution, if debootstrap can get SUITE from it.
# apt knows who has published each source, so a repository of another vendor with the same codename is not taken.
set -euo pipefail

ID='' NAME='' VERSION_CODENAME=''
# shellcheck source=/dev/null
if [[ -r /etc/os-release ]]; then . /etc/os-release; fi
# A Debian mirror has all suites of Debian. The mirror of another distribution is used only for the host's own suite.
if [[ $ID != debian && $1 != "$VERSION_CODENAME" ]] || ! command -v apt-get >/dev/null; then exit 0; fi

# debootstrap cannot use sources such as mirror+file: and cdrom:.
# shellcheck disable=SC2016 # apt replaces these fields
apt-get indextargets --format '$(REPO_URI) $(COMPONENT)' \
  'Identifier: Packages' "Origin: ${NAME%% *}" "Label: ${NAME%% *}" "Codename: $VERSION_CODENAME" |
  awk '$1 ~ /^https?:\/\// && (url == "" || $1 == url) && !seen[$2]++ { url = $1; list = list (list ? "," : "") $2 }
    END { if (url) print url, list }'
