"""write_files.py write|read DIRECTORY [FILES]: the NFS client of the proof.

`write` prints `started` and writes numbered files without a break. The line `lock` on standard input makes it lock a
journal file. Any other line is a number of files. The program reaches that number at full speed, appends to the
journal, and prints a line of JSON about the time since the previous line. `read` prints how many of FILES files are
missing or have the wrong content.
"""
import fcntl
import json
import os
import select
import sys
import time
from typing import Dict, List

FILES_PER_BATCH = 20
SECONDS_BETWEEN_BATCHES = 0.1


def content_of(number: int) -> bytes:
    return "This is file {}\n".format(number).encode()


class Writer:
    def __init__(self) -> None:
        self.files = 0
        self.longest_pause = 0.0
        self.errors: List[str] = []
        self.journal = os.open("journal", os.O_WRONLY | os.O_CREAT | os.O_APPEND)

    def write_next_file(self) -> None:
        """A file that fails is not written again, so `read` reports it too."""
        self.files += 1
        started = time.monotonic()
        try:
            descriptor = os.open("file{}.txt".format(self.files), os.O_WRONLY | os.O_CREAT | os.O_TRUNC)
            try:
                os.write(descriptor, content_of(self.files))
            finally:
                os.close(descriptor)
        except OSError as error:
            self.errors.append(str(error))
        self.longest_pause = max(self.longest_pause, time.monotonic() - started)

    def finish_phase(self, files: int) -> Dict[str, object]:
        for _ in range(max(1, files - self.files)):
            self.write_next_file()
        try:
            # With NFS 4 the kernel refuses this write if the lock has been lost.
            os.write(self.journal, b"line\n")
            os.fsync(self.journal)
        except OSError as error:
            self.errors.append("journal: {}".format(error))
        result = {
            "files": self.files,
            "longestPauseS": self.longest_pause,
            "errors": len(self.errors),
            "firstError": "".join(self.errors[:1]),
        }
        self.longest_pause, self.errors = 0.0, []
        return result


def write_files() -> None:
    writer = Writer()
    # A buffer would hide the next line from select.
    commands = open(0, "rb", buffering=0)
    print("started", flush=True)
    while True:
        if not select.select([commands], [], [], SECONDS_BETWEEN_BATCHES)[0]:
            for _ in range(FILES_PER_BATCH):
                writer.write_next_file()
            continue
        line = commands.readline().decode()
        if not line:
            return
        if line == "lock\n":
            fcntl.lockf(writer.journal, fcntl.LOCK_EX)
        else:
            print(json.dumps(writer.finish_phase(int(line))), flush=True)


def is_intact(number: int) -> bool:
    try:
        descriptor = os.open("file{}.txt".format(number), os.O_RDONLY)
    except OSError:
        return False
    try:
        return os.read(descriptor, 100) == content_of(number)
    finally:
        os.close(descriptor)


os.chdir(sys.argv[2])
if sys.argv[1] == "write":
    write_files()
else:
    print(sum(not is_intact(number) for number in range(1, int(sys.argv[3]) + 1)))
