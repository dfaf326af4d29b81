"""Sends five requests a second to each ADDRESS:PORT, and prints "MILLISECONDS ADDRESS up|down" at each change."""
import os
import socket
import sys
import threading
import time


def ask(address: str, port: str) -> str:
    try:
        with socket.create_connection((address, int(port)), timeout=1) as server:
            server.sendall(b"GET / HTTP/1.0\r\n\r\n")
            return "up" if server.recv(10000) else "down"
    except OSError:
        return "down"


def watch(address: str, port: str) -> None:
    last = ""
    while True:
        began_ms = round(time.time() * 1000)
        state = ask(address, port)
        if state != last:
            os.write(1, "{} {} {}\n".format(began_ms, address, state).encode())
        last = state
        time.sleep(0.2)


for target in sys.argv[1:]:
    threading.Thread(target=watch, args=target.rsplit(":", 1)).start()
