# This part lets ldirectord load the file of an update.
LDIRECTORD_FILE=/etc/ha.d/ldirectord-kp2pcm.cf

# After an interrupted update, the existing copy is still the file that ldirectord has loaded.
copy_loaded_ldirectord_files() {
  if [[ ${changing:-no} == no ]]; then return 0; fi
  run on_nodes "${plan[balancers]}" node_copy_loaded_ldirectord_file "$LDIRECTORD_PID_FILE" "$LDIRECTORD_FILE"
}

node_copy_loaded_ldirectord_file() { # PID-FILE FILE
  if [[ -e $2 && ! -e $1.loaded ]]; then cp "$2" "$1.loaded"; fi
}

reload_ldirectord() {
  if [[ ${changing:-no} == no ]]; then return 0; fi
  run on_nodes "${plan[balancers]}" node_reload_ldirectord "$LDIRECTORD_PID_FILE" "$LDIRECTORD_FILE"
}

# At a reload, ldirectord removes each server with weight 0 until its next check. So it gets only a changed file.
node_reload_ldirectord() { # PID-FILE FILE
  local words
  if cmp -s "$2" "$1.loaded"; then return 0; fi
  if [[ -s $1 && -e $1.loaded ]]; then
    # These commands fail for a new virtual server, which has no clients yet.
    while read -ra words; do
      ipvsadm -a "${words[@]}" || ipvsadm -e "${words[@]}" || true
    done < <(node_list_replacing_real_servers "$1.loaded" "$2")
  fi
  if [[ -s $1 ]]; then pkill -HUP --pidfile "$1" --full ldirectord || true; fi
  cp "$2" "$1.loaded"
}

# ldirectord drains a server at once, but adds a new one only after a check, unless the kernel already has it. If that
# would leave a virtual server without a working server, this prints the new servers as arguments of ipvsadm. It prints
# those of all virtual servers, because ldirectord has one state for each real server.
node_list_replacing_real_servers() { # LOADED-FILE NEW-FILE
  ipvsadm --save -n | awk '
    FILENAME == "-" { if ($1 == "-a" && / -w [1-9]/) works[$3, $4 == "-6" ? $6 : $5]; next }
    { sub(/=/, " ") }
    $1 ~ /^virtual6?$/ { service = $2; family = $1 ~ /6/ && $2 !~ /:/ ? " -6" : ""; count = 0 }
    $1 ~ /^real6?$/ && $4 > 0 {
      if (FILENAME == ARGV[2]) had[service, $2]
      else if (!((service, $2) in had)) added[++count] = " -r " $2 " -" substr($3, 1, 1) " -w " $4
      else if ((service, $2) in works) stays[service]
    }
    $1 == "protocol" && count {
      for (at = 1; at <= count; at++) lines = lines "-" substr($2, 1, 1) " " service family added[at] "\n"
      if (!(service in stays)) is_needed = 1
    }
    END { if (is_needed) printf "%s", lines }' - "$1" "$2"
}
