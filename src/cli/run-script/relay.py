"""Serves `kp2pcm run` on one node, as root. Standard input and output are the ssh connection to the workstation.

One node runs the script. When the script calls ssh, relay_ssh.py passes the command to this program, the workstation
forwards it to the relay of the other node, and that relay runs it. So the nodes need no trust in each other.

All messages are JSON objects, one on each line, and relay-protocol.ts describes them. Bytes are sent as Latin-1 text.
"""
import contextlib
import fcntl
import glob
import itertools
import json
import os
import queue
import shutil
import signal
import socket
import subprocess
import sys
import termios
import threading
import time
from typing import IO, Any, Callable, Dict, Iterator, List, Optional, Tuple

Message = Dict[str, Any]

DIRECTORY_PREFIX = "/run/kp2pcm-run-"
# The workstation sends a message every second. This much silence lets a later run end this one. It exceeds the 3 s that
# a suspended Keepalived waits for its order, so that the end of a command's input cannot overtake that order.
ABANDONED_AFTER_S = 5
# This is the exit status of ssh when the connection fails.
NO_CONNECTION = 255


def start_thread(function: Callable[..., None], *arguments: Any) -> threading.Thread:
    thread = threading.Thread(target=function, args=arguments, daemon=True)
    thread.start()
    return thread


def encode(message: Message) -> bytes:
    return json.dumps(message).encode() + b"\n"


def read_messages(stream: IO[bytes]) -> Iterator[Message]:
    """A broken connection ends the messages. Its incomplete last line is dropped."""
    with contextlib.suppress(OSError, ValueError):
        for line in stream:
            yield json.loads(line)


def read_chunks(descriptor: int) -> Iterator[str]:
    """A terminal reports its end with an error."""
    with contextlib.suppress(OSError):
        for chunk in iter(lambda: os.read(descriptor, 65536), b""):
            yield chunk.decode("latin-1")


class Writer:
    """Writes in the background, so that a stalled reader blocks nobody else. Writing nothing closes the descriptor."""

    def __init__(self, descriptor: int) -> None:
        self.on_written: Callable[[], None] = lambda: None
        self.chunks: "queue.Queue[bytes]" = queue.Queue()
        self.write = self.chunks.put
        start_thread(self.drain, descriptor)

    def drain(self, descriptor: int) -> None:
        with contextlib.suppress(OSError), open(descriptor, "wb") as stream:
            for chunk in iter(self.chunks.get, b""):
                stream.write(chunk)
                stream.flush()
                self.on_written()


class Link:
    """Numbers the messages to and from one other relay, so that each arrives exactly once, even after a reconnection."""

    def __init__(self) -> None:
        self.sent = 0
        self.received = 0
        self.unconfirmed: List[Message] = []


class Relay:
    """Holds the state of one run. Methods that threads call take the lock, and the others expect it to be held."""

    def __init__(self, directory: str, start: Message) -> None:
        self.directory = directory
        self.hosts: Dict[str, int] = start["hosts"]
        self.place = {key: start[key] for key in ("run", "position", "hostCount")}
        self.patience_s: float = start["patienceS"]
        self.lock = threading.RLock()
        self.workstation: Optional[Writer] = None
        self.last_heard = time.monotonic()
        self.is_over = False
        self.links: Dict[int, Link] = {}
        self.channels = itertools.count()
        # These two are keyed by host and channel: the script's calls of ssh, and the inputs of the commands that run here.
        self.callers: Dict[Tuple[int, int], Writer] = {}
        self.inputs: Dict[Tuple[int, int], Writer] = {}
        self.processes: List["subprocess.Popen[bytes]"] = []
        self.script_input: Optional[Writer] = None
        self.has_terminal = False
        self.reports: List[Message] = []
        self.rollback: Optional[str] = None

    def serve_workstation(self, messages: Iterator[Message], writer: Writer) -> None:
        with self.lock:
            if self.workstation:
                self.workstation.write(b"")
            self.workstation, self.last_heard = writer, time.monotonic()
            for message in self.reports + [one for link in self.links.values() for one in link.unconfirmed]:
                self.send(message)
        for message in messages:
            with self.lock:
                if self.workstation is not writer or self.is_over:
                    break
                self.last_heard = time.monotonic()
                self.handle(message)
        with self.lock:
            if self.workstation is writer and not self.is_over:
                self.workstation = None
                writer.write(b"")

    def send(self, message: Message) -> None:
        if self.workstation:
            self.workstation.write(encode(message))

    def report(self, message: Message) -> None:
        """Sends news of the script. A workstation that reconnects gets all of it again."""
        with self.lock:
            self.reports.append(message)
            self.send(message)

    def send_to_host(self, host: int, content: Message) -> None:
        with self.lock:
            link = self.links.setdefault(host, Link())
            link.sent += 1
            link.unconfirmed.append({"type": "link", "host": host, "number": link.sent, "seen": link.received, **content})
            self.send(link.unconfirmed[-1])

    def handle(self, message: Message) -> None:
        if message["type"] == "ping":
            self.send(message)
        elif message["type"] == "end":
            self.give_up()
        elif message["type"] == "input" and self.script_input:
            self.script_input.write(message["data"].encode("latin-1") or (b"\x04" if self.has_terminal else b""))
        elif message["type"] == "link":
            link = self.links.setdefault(message["host"], Link())
            link.unconfirmed = [one for one in link.unconfirmed if one["number"] > message["seen"]]
            if message["number"] == link.received + 1:
                link.received += 1
                self.handle_channel(message)

    def handle_channel(self, message: Message) -> None:
        key = (message["host"], message["channel"])
        if "command" in message:
            self.start_command(key[0], key[1], message["command"])
        elif "stdin" in message and key in self.inputs:
            self.inputs[key].write(message["stdin"].encode("latin-1"))
        elif key in self.callers:
            self.callers[key].write(encode(message))
            if "status" in message:
                self.callers.pop(key).write(b"")

    def start_process(self, words: List[bytes], forward: Callable[[Message], None], streams: List[int],
                      **options: Any) -> Writer:
        """Forwards the output and the exit status of a process, and returns its input. It outlives the connection.

        `streams` has a terminal for the first standard streams, if any, followed by the other end of that terminal.
        """
        pipe = [subprocess.PIPE] * 3
        stdin, stdout, stderr = (streams[:-1] + pipe)[:3]
        process = subprocess.Popen(words, stdin=stdin, stdout=stdout, stderr=stderr, start_new_session=True, **options)
        self.processes.append(process)

        def copy(name: str, descriptor: int) -> None:
            for chunk in read_chunks(descriptor):
                forward({name: chunk})
            os.close(descriptor)

        def take(stream: IO[bytes]) -> int:
            with stream:
                return os.dup(stream.fileno())

        outputs = [(name, take(one)) for name, one in (("stdout", process.stdout), ("stderr", process.stderr)) if one]
        writer = Writer(take(process.stdin) if process.stdin else os.dup(streams[-1]))
        copiers = [start_thread(copy, *one) for one in outputs + [("stderr", end) for end in streams[-1:]]]

        def wait() -> None:
            status = process.wait()
            # A daemon that the process has started may keep the output open for ever.
            for copier in copiers:
                copier.join(2)
            forward({"status": status if status >= 0 else 128 - status})
            writer.write(b"")

        start_thread(wait)
        return writer

    def start_command(self, host: int, channel: int, command: str) -> None:
        def forward(content: Message) -> None:
            self.send_to_host(host, {"channel": channel, **content})

        words = [b"bash", b"--norc", b"-c", command.encode("latin-1")]
        self.inputs[host, channel] = self.start_process(words, forward, [])

    def serve_local_client(self, connection: socket.socket) -> None:
        """The client is relay_ssh.py, or the relay of a later run."""
        with connection, connection.makefile("rb") as stream:
            messages = read_messages(stream)
            request = next(messages, {"type": "none"})
            writer = Writer(os.dup(connection.fileno()))
            if request["type"] == "ssh":
                self.serve_ssh(request, messages, writer)
            elif request["type"] == "describe":
                writer.write(encode({**self.place, "isAttended": self.is_attended()}))
            elif request["type"] == "resume" and not self.is_attended():
                self.serve_workstation(messages, writer)
            elif request["type"] == "retire" and self.retire_if_abandoned():
                # The connection stays open until this process ends, which the later run waits for.
                return
            writer.write(b"")

    def serve_ssh(self, request: Message, messages: Iterator[Message], writer: Writer) -> None:
        name = request["host"]
        host = self.hosts.get(name, self.hosts.get(name.split(".")[0] + ".*"))
        with self.lock:
            if host is None or self.is_over:
                reason = "has lost the workstation" if self.is_over else "has no connection to " + name
                writer.write(encode({"stderr": "kp2pcm run {}.\n".format(reason), "status": NO_CONNECTION}))
                return
            self.report_rollback_script()  # A change may follow.
            channel = next(self.channels)
            self.callers[host, channel] = writer
            self.send_to_host(host, {"channel": channel, "command": request["command"]})
        for message in itertools.chain(messages, [{"stdin": ""}]):
            self.send_to_host(host, {"channel": channel, "stdin": message["stdin"]})

    def start_script(self, script: Message) -> None:
        for name, text in script["files"].items():
            with open(os.path.join(self.directory, name).encode(), "wb") as file:
                file.write(text.encode("latin-1"))
        self.rollback = script["files"].get("script/rollback.sh")
        words = [word.encode() for word in script["words"]]
        # A password file becomes a pipe, so that the password is written to no file.
        pipes = []
        for position, text in script["passwords"].items():
            readable, writable = os.pipe()
            with open(writable, "wb") as file:
                file.write(text.encode("latin-1"))
            pipes.append(readable)
            words[int(position)] = "/dev/fd/{}".format(readable).encode()
        streams: List[int] = []
        self.has_terminal = script["terminalStreams"] > 0
        if self.has_terminal:
            near, far = os.openpty()
            streams = [far] * script["terminalStreams"] + [near]
            settings = termios.tcgetattr(far)
            settings[1] &= ~termios.OPOST  # The workstation's terminal adds the carriage returns.
            termios.tcsetattr(far, termios.TCSANOW, settings)

        def forward(content: Message) -> None:
            if "status" in content:
                self.report_rollback_script()
            self.report({"type": "script", **content})

        def take_terminal() -> None:
            if self.has_terminal:
                # These two make Ctrl-C interrupt the script, even if the login ignores that signal.
                fcntl.ioctl(0, termios.TIOCSCTTY, 0)
                signal.signal(signal.SIGINT, signal.SIG_DFL)

        variables = {**os.environb, **{name.encode(): value.encode() for name, value in script["variables"].items()}}
        variables[b"KP_SSH"] = "{} -IS {}/relay_ssh.py".format(sys.executable, self.directory).encode()
        self.script_input = self.start_process([b"bash", b"../start-script.sh"] + words, forward, streams, env=variables,
                                               cwd=self.directory + "/script", pass_fds=pipes, preexec_fn=take_terminal)
        self.script_input.on_written = self.ask_for_input
        for descriptor in pipes + streams[:1]:
            os.close(descriptor)

    def ask_for_input(self) -> None:
        with self.lock:
            self.send({"type": "consumed"})

    def is_attended(self) -> bool:
        """Waits until the workstation is heard again, or has been silent for too long. The lock must not be held."""
        heard = self.last_heard
        while self.workstation and self.last_heard == heard and time.monotonic() - heard < ABANDONED_AFTER_S:
            time.sleep(0.05)
        return self.workstation is not None and self.last_heard != heard

    def report_rollback_script(self) -> None:
        """Runs before each call of ssh, so the workstation has rollback.sh before it forwards a change."""
        with self.lock, contextlib.suppress(OSError), open(self.directory + "/script/rollback.sh", "rb") as file:
            text = file.read().decode("latin-1")
            if text != self.rollback:
                self.rollback = text
                self.report({"type": "rollback", "data": text})

    def retire_if_abandoned(self) -> bool:
        with self.lock:
            if self.workstation and not self.is_over and time.monotonic() - self.last_heard < ABANDONED_AFTER_S:
                return False
            self.patience_s = ABANDONED_AFTER_S
            return True

    def give_up(self) -> None:
        """Lets all calls of ssh fail. No process is killed, because a command that has begun must end by itself."""
        self.is_over = True
        with contextlib.suppress(OSError):
            os.remove(self.directory + "/resumable")
        for caller in self.callers.values():
            caller.write(encode({"stderr": "kp2pcm run has lost the workstation.\n", "status": NO_CONNECTION}))
        for writer in self.inputs.values():
            writer.write(b"")

    def wait_until_over(self) -> None:
        while True:
            with self.lock:
                if not self.is_over and time.monotonic() - self.last_heard > self.patience_s:
                    self.give_up()
                if self.is_over and all(process.poll() is not None for process in self.processes):
                    return
                if self.is_over and self.script_input:
                    # Nobody can answer a question any more. A terminal needs Ctrl-D for each of them.
                    self.script_input.write(b"\x04" if self.has_terminal else b"")
            time.sleep(0.2)


def connect(directory: str) -> Optional[socket.socket]:
    connection = socket.socket(socket.AF_UNIX)
    return connection if connection.connect_ex(directory + "/socket") == 0 else None


def wait_for_abandoned_runs() -> None:
    """A command of an interrupted run, such as apt-get, must end before the script runs it again."""
    for connection in filter(None, map(connect, glob.glob(DIRECTORY_PREFIX + "*"))):
        with connection, contextlib.suppress(OSError):
            connection.settimeout(100)
            connection.sendall(encode({"type": "retire"}))
            connection.recv(1)


def describe_runs(prefix: str) -> Iterator[Message]:
    for path in glob.glob(prefix + "*/resumable"):
        connection = connect(os.path.dirname(path))
        if connection:
            with connection, connection.makefile("rb") as stream, contextlib.suppress(OSError):
                connection.sendall(encode({"type": "describe"}))
                yield from itertools.islice(read_messages(stream), 1)


def resume(connection: socket.socket, messages: Iterator[Message]) -> None:
    """Connects the workstation to the relay that an earlier connection has started."""
    def copy_messages() -> None:
        with contextlib.suppress(OSError):
            for message in itertools.chain([{"type": "resume"}], messages):
                connection.sendall(encode(message))
            connection.shutdown(socket.SHUT_RDWR)

    start_thread(copy_messages)
    with contextlib.suppress(OSError):
        for chunk in read_chunks(connection.fileno()):
            sys.stdout.buffer.write(chunk.encode("latin-1"))
            sys.stdout.buffer.flush()


def serve(directory: str, start: Message, messages: Iterator[Message]) -> None:
    relay = Relay(directory, start)
    signal.signal(signal.SIGHUP, lambda *_: None)
    signal.signal(signal.SIGTERM, lambda *_: setattr(relay, "patience_s", 0))
    os.mkdir(directory, 0o700)
    try:
        os.mkdir(directory + "/script")
        listener = socket.socket(socket.AF_UNIX)
        listener.bind(directory + "/socket")
        listener.listen(64)
        if start["isResumable"]:
            open(directory + "/resumable", "w").close()
        # The script starts before any thread, because Python cannot safely prepare a child process beside threads.
        if "script" in start:
            relay.start_script(start["script"])

        def accept() -> None:
            while True:
                start_thread(relay.serve_local_client, listener.accept()[0])

        start_thread(accept)
        start_thread(relay.serve_workstation, messages, Writer(os.dup(1)))
        relay.wait_until_over()
    finally:
        shutil.rmtree(directory)


def main() -> None:
    def answer(message: Message) -> None:
        os.write(1, encode(message))

    messages = read_messages(sys.stdin.buffer)
    prefix = DIRECTORY_PREFIX + next(messages)["command"] + "-"
    answer({"type": "hello", "name": os.uname().nodename, "runs": list(describe_runs(prefix))})
    for message in messages:
        if message["type"] == "retire":
            wait_for_abandoned_runs()
            answer(message)
        elif message["type"] == "resume":
            connection = connect(prefix + message["run"])
            return resume(connection, messages) if connection else None
        else:
            return serve(prefix + message["run"], message, messages)


main()
# A thread may still be reading standard input, which would make a normal exit of Python fail.
os._exit(0)
