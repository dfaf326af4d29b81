"""A server that needs some seconds to listen, and that files in /run can make misbehave.

Usage: slow-server.py NAME PORT SECONDS
"""
import os
import signal
import socket
import sys
import time


def serve(name: str, port: int, start_s: float) -> None:
    if os.path.exists("/run/fault-dies-" + name):
        signal.signal(signal.SIGALRM, lambda *_: sys.exit(1))
        signal.alarm(3)
    time.sleep(start_s)
    while os.path.exists("/run/fault-hangs-" + name):
        time.sleep(1)
    listener = socket.socket()
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    listener.bind(("", port))
    listener.listen(50)
    if "NOTIFY_SOCKET" in os.environ:
        socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM).sendto(b"READY=1", os.environ["NOTIFY_SOCKET"])
    while True:
        try:
            with listener.accept()[0] as client:
                client.settimeout(0.2)
                client.recv(1000)
                client.sendall(b"HTTP/1.0 200 OK\r\n\r\n")
        except OSError:
            pass


serve(sys.argv[1], int(sys.argv[2]), float(sys.argv[3]))
