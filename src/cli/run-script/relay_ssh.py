"""Stands in for ssh while `kp2pcm run` runs a script. It passes the command to relay.py, whose socket is beside it.

Usage: relay_ssh.py [-n] [-o OPTION]... [--] HOST COMMAND...
"""
import json
import os
import signal
import socket
import sys
import threading
from typing import Dict

# Like ssh, end without a word at Ctrl-C. Python has installed no handler if the caller ignores the signal.
if signal.getsignal(signal.SIGINT) is signal.default_int_handler:
    signal.signal(signal.SIGINT, signal.SIG_DFL)

connection = socket.socket(socket.AF_UNIX)


def send(message: Dict[str, str]) -> None:
    connection.sendall(json.dumps(message).encode() + b"\n")


def copy_input(has_input: bool) -> None:
    """An empty chunk marks the end of the input."""
    try:
        while has_input:
            chunk = os.read(0, 65536)
            if not chunk:
                break
            send({"stdin": chunk.decode("latin-1")})
        send({"stdin": ""})
    except OSError:
        pass  # The command has ended without reading its input.


def main() -> int:
    words = sys.argv[1:]
    has_input = True
    while words[0].startswith("-"):
        has_input = has_input and words[0] != "-n"
        del words[:2 if words[0] == "-o" else 1]
    connection.connect(os.path.dirname(sys.argv[0]) + "/socket")
    send({"type": "ssh", "host": words[0], "command": os.fsencode(" ".join(words[1:])).decode("latin-1")})
    threading.Thread(target=copy_input, args=(has_input,), daemon=True).start()
    for line in connection.makefile("rb"):
        message = json.loads(line)
        for name, descriptor in (("stdout", 1), ("stderr", 2)):
            data = message.get(name, "").encode("latin-1")
            try:
                while data:
                    data = data[os.write(descriptor, data):]
            except BrokenPipeError:
                pass  # Like ssh, wait for the exit status even if nobody reads the output.
        if "status" in message:
            return int(message["status"])
    return 255


os._exit(main())
