# This part runs the client programs of PostgreSQL. It needs the variables bindir, pghost, pgport and system_user.

# Unlike su and runuser, setpriv does not log a session each time.
run_postgres_client() { # SECONDS PROGRAM ARGUMENT...
  seconds=$1 client=$bindir/$2
  shift 2
  # Before PostgreSQL 10, a client took only one host.
  if [ -e "$bindir/pg_xlogdump" ]; then pghost=${pghost%%,*}; fi
  cd / && timeout "$seconds" setpriv --reuid "$system_user" --regid "$(id -g "$system_user")" --init-groups env -u HOME \
    "$client" --host "$pghost" --port "$pgport" --dbname postgres "$@"
}

query_postgres() { # STATEMENT [SECONDS]
  query=$1
  # Before PostgreSQL 10, the functions and columns had other names.
  if [ -e "$bindir/pg_xlogdump" ]; then
    query=$(echo "$query" | sed 's/wal_flush_/wal_/; s/_wal/_xlog/g; s/_lsn/_location/g; s/stat_xlog/stat_wal/')
  fi
  run_postgres_client "${2:-20}" psql -qXAtw -c "$query" 2>/dev/null
}

# Succeeds if the server is ready, even if all its connections are in use. Exits with 1 while it starts, recovers or stops.
ping_postgres() { # SECONDS
  run_postgres_client "$(($1 + 1))" pg_isready -q -t "$1" 2>/dev/null
}
