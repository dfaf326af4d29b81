"""Usage: watchdog.py DIRECTORY PID COMMAND...

Acts as the hardware watchdog of one test node. It runs outside the node, so it also works if the node is frozen.
sbd writes to DIRECTORY/fifo as it would to /dev/watchdog. Any byte starts the timer again, except `V`, which stops it.
When the timer runs out, COMMAND powers the node off, and the time of that is appended to DIRECTORY/resets.
The program ends together with the process PID, which is the init process of the node.
"""

import os
import select
import subprocess
import sys
import time
from pathlib import Path
from typing import List, Optional


def watch(directory: Path, init_pid: int, power_off: List[str]) -> None:
    # Open the FIFO for writing too. It then does not report its end when sbd exits, and the timer keeps running.
    fifo = os.open(str(directory / "fifo"), os.O_RDWR)
    timeout_s: Optional[float] = None
    init = os.pidfd_open(init_pid)
    while True:
        readable = select.select([fifo, init], [], [], timeout_s)[0]
        if init in readable:
            return
        if not readable:
            break
        is_disarmed = os.read(fifo, 4096).endswith(b"V")
        timeout_s = None if is_disarmed else float((directory / "timeout").read_text())
    subprocess.run(power_off, check=True)
    with (directory / "resets").open("a") as resets:
        resets.write("{:.3f}\n".format(time.time()))


if __name__ == "__main__":
    watch(Path(sys.argv[1]), int(sys.argv[2]), sys.argv[3:])
