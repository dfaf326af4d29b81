#!/usr/bin/python3 -IS
"""Runs the installed pcs without its import, which takes most of the time of a command.

With the arguments `--serve PCS`, this program imports pcs and waits on the socket that KP2PCM_PCS_SOCKET names. With any
other arguments, it stands in for the command pcs. The server then runs PCS in a new child, with the arguments, the
environment, the directory and the standard streams of the caller.
"""
import json
import os
import socket
import sys


def call_server(server: socket.socket) -> int:
    server.connect(os.environ["KP2PCM_PCS_SOCKET"])
    socket.send_fds(server, [b"\n"], [0, 1, 2])
    server.sendall(json.dumps([sys.argv[1:], dict(os.environ), os.getcwd()]).encode())
    server.shutdown(socket.SHUT_WR)
    return server.recv(1)[0]


def answer_call(caller: socket.socket, program: str) -> None:
    import runpy

    streams = socket.recv_fds(caller, 1, 3)[1]
    words, environment, directory = json.load(caller.makefile("rb"))
    child = os.fork()
    if child == 0:
        for number, stream in enumerate(streams):
            os.dup2(stream, number)
        os.environ.clear()
        os.environ.update(environment)
        os.chdir(directory)
        sys.argv = [program, *words]
        runpy.run_path(program, run_name="__main__")
        sys.exit()
    for stream in streams:
        os.close(stream)
    caller.sendall(bytes([os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) % 256]))


def serve(server: socket.socket, program: str) -> None:
    import gc
    import importlib

    for module in ("importlib.metadata", "pcs.app"):
        importlib.import_module(module)
    # Otherwise each child would copy all memory of the server, when it collects garbage at its exit.
    gc.freeze()
    server.bind(os.environ["KP2PCM_PCS_SOCKET"])
    server.listen()
    print("ready", flush=True)
    while True:
        with server.accept()[0] as caller:
            answer_call(caller, program)


if sys.argv[1:2] == ["--serve"]:
    serve(socket.socket(socket.AF_UNIX), sys.argv[2])
else:
    sys.exit(call_server(socket.socket(socket.AF_UNIX)))
