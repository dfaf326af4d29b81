"""Runs the commands on standard input, each with the number of its words before it. The argument is the path of pcs.

pcs takes longer to start than to work: this process loads it once, and a copy of it does each command.
"""
import contextlib
import os
import runpy
import signal
import sys


def run_pcs(words):
    sys.argv = [pcs] + words
    runpy.run_path(pcs, run_name="__main__")


signal.signal(signal.SIGINT, signal.SIG_DFL)  # Ctrl-C must not print a traceback.
pcs = sys.argv[1]
queued = os.fsdecode(sys.stdin.buffer.read()).split("\0")[:-1]
with contextlib.redirect_stdout(None), contextlib.suppress(SystemExit):
    run_pcs(["--version"])
while queued:
    count = int(queued[0])
    command, queued = queued[1:count + 1], queued[count + 1:]
    child = os.fork()
    if child == 0:
        if command[0] != "pcs":
            os.execvp(command[0], command)
        sys.exit(run_pcs(command[1:]))
    if os.waitpid(child, 0)[1] != 0:
        sys.exit("This command failed: " + " ".join(command))
