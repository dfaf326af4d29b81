#!/bin/bash
# The library of kp2pcm: the functions that migrate.sh calls, the programs that it installs, and the text of rollback.sh
# and check.sh. This file is the same for every plan. `kp2pcm --library-checksum` prints its checksum.
#
# Running it changes nothing. `bash kp2pcm-library.sh FEATURE...` prints the parts below, and leaves out the lines after
# each `#if` whose feature is not named. migrate.sh passes the features of its plan, and runs the result.
exec awk -v features=" $* " '
  /^# === /       { has_begun = 1 }
  /^#if /         { skips = !index(features, " " $2 " "); next }
  /^#else$/       { skips = !skips; next }
  /^#end$/        { skips = 0; next }
  has_begun && !skips' <"$0"
