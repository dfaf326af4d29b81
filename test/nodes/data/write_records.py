"""Usage: write_records.py postgresql|redis|nfs ADDRESS FIRST-NUMBER TIMEOUT PAUSE [PORT [PASSWORD]]

Writes numbered records to a server until its standard input is closed. It prints `NUMBER ok` for each record that the
server has acknowledged, and `NUMBER failed` for each other one. It never repeats a failed record, and reconnects.
Each line ends with its time, because a busy reader would see a pause where there was none.
With 0 as the first number, it only probes a database, with a write that changes nothing and that a replica refuses.
"""

import itertools
import select
import socket
import struct
import sys
import time
from typing import Callable, Dict, Optional, Tuple

Write = Callable[[int], None]
PRIVILEGED_PORTS = itertools.cycle(range(600, 1000))


class ReadOnlyError(OSError):
    """The server has refused a write, and the connection can still be used."""


def connect(address: str, port: str, timeout: float) -> socket.socket:
    # TCP repeats an unanswered request only after a second, which would be counted as a part of the outage.
    connection = socket.create_connection((address, int(port)), 0.25)
    connection.settimeout(timeout)
    return connection


def receive(connection: socket.socket, length: int) -> bytes:
    data = b""
    while len(data) < length:
        part = connection.recv(length - len(data))
        if not part:
            raise ConnectionResetError("the server has closed the connection")
        data += part
    return data


def connect_to_redis(address: str, timeout: float, port: str = "6379", password: str = "") -> Write:
    connection = connect(address, port, timeout)
    if password:
        connection.sendall(b"AUTH %s\r\n" % password.encode())
        connection.recv(1024)

    def write(number: int) -> None:
        connection.sendall(b"RPUSH records %d\r\n" % number if number else b"DEL nothing\r\n")
        answer = connection.recv(1024)
        if not answer.startswith(b":"):
            raise ReadOnlyError() if answer.startswith(b"-READONLY") else OSError("refused")

    return write


def connect_to_postgresql(address: str, timeout: float, port: str = "5432") -> Write:
    connection = connect(address, port, timeout)

    def wait_until_ready() -> None:
        kind, is_read_only = b"", False
        while kind != b"Z":
            kind, length = struct.unpack("!cI", receive(connection, 5))
            message = receive(connection, length - 4)
            if kind == b"E":
                # 25006 is the SQLSTATE of a write on a standby.
                is_read_only = b"C25006\0" in message
                if not is_read_only:
                    raise OSError("refused")
        if is_read_only:
            raise ReadOnlyError()

    def write(number: int) -> None:
        statement = b"insert into records values (%d)\0" % number if number else b"delete from records where false\0"
        connection.sendall(struct.pack("!cI", b"Q", len(statement) + 4) + statement)
        wait_until_ready()

    login = b"user\0postgres\0\0"
    connection.sendall(struct.pack("!IHH", len(login) + 8, 3, 0) + login)
    wait_until_ready()
    return write


def pack_bytes(data: bytes) -> bytes:
    return struct.pack("!I", len(data)) + data + b"\0" * (-len(data) % 4)


def connect_to_rpc(address: str, port: int, timeout: float) -> socket.socket:
    connection = socket.socket()
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    connection.settimeout(timeout)
    # An NFS server accepts only clients on a privileged port.
    connection.bind(("", next(PRIVILEGED_PORTS)))
    connection.connect((address, port))
    return connection


def call(connection: socket.socket, procedure: Tuple[int, int, int], arguments: bytes) -> bytes:
    """Calls (program, version, procedure) as root, and returns the result (RFC 5531)."""
    credentials = struct.pack("!I", 1) + pack_bytes(bytes(20)) + bytes(8)
    message = struct.pack("!6I", 1, 0, 2, *procedure) + credentials + arguments
    connection.sendall(struct.pack("!I", 0x80000000 | len(message)) + message)
    reply = receive(connection, struct.unpack("!I", receive(connection, 4))[0] & 0x7FFFFFFF)
    if reply[8:24] != bytes(16):
        raise OSError("the call was not accepted")
    return reply[24:]


def read_file_handle(result: bytes) -> bytes:
    status, length = struct.unpack("!II", result[:8].ljust(8, b"\0"))
    if status != 0:
        raise OSError("NFS error %d" % status)
    return pack_bytes(result[8 : 8 + length])


class NfsClient:
    """Writes each record to its own place in one file, with NFS 3 (RFC 1813). Like a mount, it keeps the file handle."""

    def __init__(self) -> None:
        self.handle: Optional[bytes] = None

    def connect(self, address: str, timeout: float) -> Write:
        connection = connect_to_rpc(address, 2049, timeout)
        if self.handle is None:
            mapper = connect_to_rpc(address, 111, timeout)
            (port,) = struct.unpack("!I", call(mapper, (100000, 2, 3), struct.pack("!4I", 100005, 3, 6, 0)))
            mounted = call(connect_to_rpc(address, port, timeout), (100005, 3, 1), pack_bytes(b"/data/share"))
            lookup = read_file_handle(mounted) + pack_bytes(b"records")
            self.handle = read_file_handle(call(connection, (100003, 3, 3), lookup))
        handle = self.handle

        def write(number: int) -> None:
            nonlocal connection
            record = b"%7d\n" % number
            file_sync = 2
            arguments = handle + struct.pack("!QII", number * len(record), len(record), file_sync) + pack_bytes(record)
            try:
                result = call(connection, (100003, 3, 7), arguments)
            except ConnectionError:
                # nfsd closes its connections to an address whenever that address is removed from an interface. The
                # kernel's client then reconnects and repeats the call, without an error for the application.
                connection = connect_to_rpc(address, 2049, timeout)
                result = call(connection, (100003, 3, 7), arguments)
            if result[:4] != bytes(4):
                raise OSError("refused")

        return write


def main() -> None:
    protocols: Dict[str, Callable[..., Write]] = {
        "postgresql": connect_to_postgresql,
        "redis": connect_to_redis,
        "nfs": NfsClient().connect,
    }
    protocol, address, first, timeout, pause, *login = sys.argv[1:]
    write: Optional[Write] = None
    for number in itertools.repeat(0) if first == "0" else itertools.count(int(first)):
        try:
            write = write or protocols[protocol](address, float(timeout), *login)
            write(number)
            print(number, "ok", time.time(), flush=True)
        except OSError as error:
            # A probe stays connected to a replica, because each new connection costs PostgreSQL a process.
            if number or not isinstance(error, ReadOnlyError):
                write = None
            print(number, "failed", time.time(), flush=True)
        if select.select([sys.stdin], [], [], float(pause))[0]:
            return


main()
