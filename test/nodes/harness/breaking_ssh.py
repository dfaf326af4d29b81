"""Usage: breaking_ssh.py SETTINGS-FILE SSH-COMMAND...

Runs ssh for `kp2pcm run`, and breaks the connection at a chosen message of the relay, which then never arrives.
"""
import json
import os
import re
import subprocess
import sys
import threading
from typing import IO

with open(sys.argv[1]) as file:
    settings = json.load(file)
ssh = subprocess.Popen(sys.argv[2:], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
broken = threading.Event()


def copy(source: IO[bytes], target: IO[bytes]) -> None:
    skip = settings["skip"]
    for line in source:
        if re.match(rb'{"type": ?"(script|link)"', line) and re.search(settings["pattern"].encode(), line):
            skip -= 1
            if skip < 0:
                broken.set()
        if not broken.is_set():
            target.write(line)
            target.flush()
        elif not settings["isSilent"]:
            break
    os._exit(255)


assert ssh.stdin and ssh.stdout
threading.Thread(target=copy, args=(sys.stdin.buffer, ssh.stdin)).start()
copy(ssh.stdout, sys.stdout.buffer)
