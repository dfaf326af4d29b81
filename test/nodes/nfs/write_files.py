"""write_files.py write|read DIRECTORY FILES: the NFS client of the proof.

`write` prints `started` and then writes numbered files, at a pace that grows with FILES. It reads commands from standard
input:

  lock, unlock   locks or unlocks a journal file
  a number       writes files at full speed until there are that many, appends to the journal, and prints a line of JSON
                 about the time since the previous number

`read` prints how many of the first FILES files are missing or have the wrong content.
"""
import fcntl
import json
import os
import select
import sys
import time
from typing import Dict, List

# At this pace, the planned number of files would take 1,000 seconds.
BATCHES = 10000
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
        """Writes one file. After an error the file is not written again, so `read` reports it too."""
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


def write_files(planned_files: int) -> None:
    writer = Writer()
    # A buffer would hide the next line from select.
    commands = open(0, "rb", buffering=0)
    print("started", flush=True)
    while True:
        if not select.select([commands], [], [], SECONDS_BETWEEN_BATCHES)[0]:
            for _ in range(max(1, planned_files // BATCHES)):
                writer.write_next_file()
            continue
        line = commands.readline().decode()
        if not line:
            return
        if line == "lock\n":
            fcntl.lockf(writer.journal, fcntl.LOCK_EX)
        elif line == "unlock\n":
            fcntl.lockf(writer.journal, fcntl.LOCK_UN)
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
    write_files(int(sys.argv[3]))
else:
    print(sum(not is_intact(number) for number in range(1, int(sys.argv[3]) + 1)))
