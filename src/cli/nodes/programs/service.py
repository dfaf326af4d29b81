"""service.py MARKERS PORT[:FILE...]...: the service of a rehearsal node. Each VIP has a TCP port of its own.

A port is open while all of its FILEs exist, and no file with the name MARKERS-PORT does. A FILE shows that a unit runs,
and a marker shows that a check of the VIP fails. The kernel answers the requests, so a busy machine loses none.
"""

import os
import socket
import sys
import time
from typing import Dict, List

POLL_S = 0.01


def open_port(port: int) -> socket.socket:
    listener = socket.socket(socket.AF_INET6)
    listener.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    listener.bind(("::", port))
    listener.listen(4096)
    return listener


def serve(markers: str, files_by_port: Dict[int, List[str]]) -> None:
    listeners: Dict[int, socket.socket] = {}
    while True:
        for port, files in files_by_port.items():
            is_healthy = all(map(os.path.exists, files)) and not os.path.exists("%s-%d" % (markers, port))
            if is_healthy and port not in listeners:
                listeners[port] = open_port(port)
            elif not is_healthy and port in listeners:
                listeners.pop(port).close()
        time.sleep(POLL_S)


serve(sys.argv[1], {int(word.split(":")[0]): word.split(":")[1:] for word in sys.argv[2:]})
