"""Usage: breaking_ssh.py SETTINGS-FILE SSH-COMMAND...

Runs ssh for `kp2pcm run`, and breaks the connection at a chosen message of the relay, which then never arrives.
"""
import json
import os
import queue
import re
import subprocess
import sys
import threading
import time
from typing import IO, Iterable, Iterator, Tuple

with open(sys.argv[1]) as file:
    settings = json.load(file)
ssh = subprocess.Popen(sys.argv[2:], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
broken = threading.Event()


def delay(source: IO[bytes]) -> Iterator[bytes]:
    """Passes each line on a fixed time after its arrival, like a long cable."""
    lines: "queue.Queue[Tuple[float, bytes]]" = queue.Queue()

    def receive() -> None:
        for line in source:
            lines.put((time.monotonic() + settings["delayMs"] / 1000, line))
        lines.put((0, b""))

    threading.Thread(target=receive).start()
    for due, line in iter(lines.get, (0, b"")):
        time.sleep(max(0, due - time.monotonic()))
        yield line


def copy(source: Iterable[bytes], target: IO[bytes]) -> None:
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
threading.Thread(target=copy, args=(delay(sys.stdin.buffer), ssh.stdin)).start()
copy(ssh.stdout, sys.stdout.buffer)
