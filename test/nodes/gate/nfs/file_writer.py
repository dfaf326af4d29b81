"""file_writer.py ADDRESS EXPORT: writes ten numbered files a second, and keeps the file `journal` open and locked.

Between two files, the program answers each line of its standard input with a line of JSON:
  write        The answer shows that the server has acknowledged a file since the request.
  read FIRST   Reads the files from this number on, and the journal. Also returns the pauses since the last such request.
  export PATH  Writes one file to another export.
Any error of the server ends the program, because an application would get it too.
"""
import importlib
import json
import os
import select
import sys
import time
from typing import Dict, List

# That module has no type annotations.
nfs = importlib.import_module("nfs_client")

INTERVAL_S = 0.1
SHORTEST_PAUSE_S = 0.5


def build_content(number: int) -> bytes:
    """Returns 100 to 4000 bytes that depend on the number alone."""
    line = b"file %d " % number
    size = 100 + number * 7919 % 3901
    return (line * (size // len(line) + 1))[:size]


class Writer:
    def __init__(self, address: str, export: str) -> None:
        self.client = nfs.Client(address)
        self.root = self.client.export(export)
        self.journal = nfs.Kept(self.client, self.root, b"journal")
        self.count = 0
        self.pauses_ms: List[List[int]] = []

    def write_next_file(self) -> None:
        began = time.time()
        self.write_file(self.root)
        self.journal.append(b"%d\n" % self.count)
        self.count += 1
        if time.time() - began > SHORTEST_PAUSE_S:
            self.pauses_ms.append([round(began * 1000), round(time.time() * 1000)])

    def write_file(self, folder: bytes) -> None:
        self.client.steadily(lambda: nfs.write_file(self.client, folder, b"%d" % self.count, build_content(self.count)))

    def is_intact(self, number: int) -> bool:
        content = self.client.steadily(lambda: nfs.read(self.client, self.root, b"%d" % number))
        return bool(content == build_content(number))

    def read_files(self, first: int) -> Dict[str, object]:
        damaged = [str(n) for n in range(first, self.count) if not self.is_intact(n)]
        lines = self.client.steadily(lambda: nfs.read_open_file(self.client, self.journal.handle, self.journal.state))
        if lines != b"".join(b"%d\n" % n for n in range(self.count)):
            damaged.append("journal")
        result = {"files": self.count, "damaged": damaged, "pauses": self.pauses_ms, "lostLocks": self.client.not_reclaimed}
        self.pauses_ms, self.client.not_reclaimed = [], 0
        return result

    def answer(self, verb: str, argument: str = "") -> Dict[str, object]:
        if verb == "export":
            self.write_file(self.client.export(argument))
        return self.read_files(int(argument)) if verb == "read" else {}


writer = Writer(*sys.argv[1:])
while True:
    requests = os.read(0, 4096).decode() if select.select([0], [], [], INTERVAL_S)[0] else None
    if requests == "":
        break
    writer.write_next_file()
    for request in (requests or "").splitlines():
        print(json.dumps(writer.answer(*request.split())), flush=True)
