"""watch_mounts.py MAJOR:MINOR NODE...: prints the nodes that have the device mounted, a line for each change.

The program runs outside of the test nodes. The kernel wakes it at every mount and unmount in a node. It exits when its
standard input is closed.
"""
import select
import sys
from typing import Dict, Optional, TextIO

device, nodes = sys.argv[1], sys.argv[2:]
tables: Dict[str, TextIO] = {}
poller = select.poll()
poller.register(sys.stdin, select.POLLIN)


def find_table_path(node: str) -> Optional[str]:
    """Returns the path of the node's mount table, or None if the node is switched off."""
    try:
        with open("/run/cluster/nodes/{}/pid".format(node)) as file:
            return "/proc/{}/mountinfo".format(int(file.read()))
    except (OSError, ValueError):
        return None


def has_mounted(node: str) -> bool:
    path = find_table_path(node)
    if node in tables and tables[node].name != path:
        # An open table would keep the mounts of a dead node alive.
        poller.unregister(tables[node])
        tables.pop(node).close()
    if path is None:
        return False
    try:
        if node not in tables:
            tables[node] = open(path)
            poller.register(tables[node], select.POLLPRI)
    except OSError:
        return False
    tables[node].seek(0)
    return any(line.split()[2] == device for line in tables[node].read().splitlines())


previous = None
while True:
    current = " ".join(node for node in nodes if has_mounted(node))
    if current != previous:
        print(current or "none", flush=True)
        previous = current
    if any(descriptor == sys.stdin.fileno() for descriptor, _ in poller.poll(200)):
        break
