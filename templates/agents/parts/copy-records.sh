# This part reads what is known about the copies of a database. The guard and the wrappers share it.

# Prints `NODE VALUE` for each node that has the attribute.
list_attribute_values() { # ATTRIBUTE
  # Pacemaker 2.1.5 ignores --all if the environment of an agent names the local node.
  env -u OCF_RESKEY_CRM_meta_on_node attrd_updater --query --all --name "$1" 2>/dev/null |
    sed -n 's/.* host="\([^"]*\)" value="\([^"]\{1,\}\)".*/\1 \2/p'
}

list_other_current_copies() { # RESOURCE
  list_attribute_values "$1-copy" | awk -v own="$this_node" '$1 != own && $2 == "current" { print $1 }'
}
