# This part has the rule of enable_script_security. The scripts and the agents share it, so it is POSIX shell.

# Prints each file or directory through which another user can change a program that runs with the rights of root.
# Fails if the program does not exist.
node_list_unsafe_paths() { # UID GID PROGRAM
  script_path=$(node_find_program "$1" "$3")
  [ -f "$script_path" ] || return 1
  case $1:$2:$(stat -c '%u %g %A' - <"$script_path") in
    0:* | *:0:* | *:'0 '*' -'??s* | *' 0 -'?????s*) node_list_unsafe_parts "$script_path" ;;
  esac
}

node_find_program() { # UID PROGRAM
  case $2 in /*) printf '%s\n' "$2" ;; */*) printf '/%s\n' "$2" ;; *) (
    set -f +eu
    # shellcheck disable=SC1091 # the file is the administrator's, and may set PATH
    if [ "$1" = 0 ] && [ -r /etc/kp2pcm/environment ]; then . /etc/kp2pcm/environment >/dev/null; fi
    IFS=:
    for script_folder in $PATH; do
      if [ -f "$script_folder/$2" ] && [ -x "$script_folder/$2" ]; then printf '%s\n' "$script_folder/$2" && break; fi
    done
  ) ;; esac
}

# Root must own each part of the path. Only the group root may write to it too, unless it is a sticky directory.
# stat gets each part as its input, so that a check with `pgrep -f` does not find the name.
node_list_unsafe_parts() { # PATH
  if [ -L "$1" ]; then
    [ "$(stat -c %u "$1")" = 0 ] || printf '%s\n' "$1"
    link_target=$(readlink "$1")
    case $link_target in /*) ;; *) link_target=${1%/*}/$link_target ;; esac
    node_list_unsafe_parts "$link_target"
  else
    case $(stat -c '%u %g %A' - <"${1:-/}") in
      '0 '*' d'*[tT] | '0 0 '*-? | '0 '*-??-?) ;;
      *) printf '%s\n' "${1:-/}" ;;
    esac
  fi
  case $1 in */*) node_list_unsafe_parts "${1%/*}" ;; esac
}
