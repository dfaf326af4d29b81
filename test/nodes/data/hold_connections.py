"""Usage: hold_connections.py postgresql|redis ADDRESS SECONDS

Imitates a connection pool that is larger than the server allows. For SECONDS, it takes every connection that becomes
free. It prints how often the server has refused one, and keeps the others until its standard input is closed.
"""

import socket
import struct
import sys
import time
from typing import List


def log_in(protocol: str, address: str) -> socket.socket:
    connection = socket.create_connection((address, 6379 if protocol == "redis" else 5432), 1)
    # As the superuser, the pool also takes the connections that PostgreSQL reserves.
    login = b"user\0postgres\0\0"
    connection.sendall(b"PING\r\n" if protocol == "redis" else struct.pack("!IHH", len(login) + 8, 3, 0) + login)
    answer = b""
    while not answer.endswith((b"+PONG\r\n", b"Authentication required.\r\n", b"Z\0\0\0\5I")):
        part = connection.recv(4096)
        if not part:
            raise ConnectionRefusedError()
        answer += part
    return connection


def main() -> None:
    protocol, address, seconds = sys.argv[1:]
    end = time.monotonic() + float(seconds)
    held: List[socket.socket] = []
    refusals = 0
    while time.monotonic() < end or (refusals < 5 and time.monotonic() < end + 30):
        try:
            held.append(log_in(protocol, address))
        except OSError:
            refusals += 1
            time.sleep(0.2)
    print(refusals, flush=True)
    sys.stdin.read()


main()
