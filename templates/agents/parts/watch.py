"""Looks after all that this node tracks, and tells Pacemaker what changes. There is one such process on each node.

  watch.py FOLDER NODE AGENT

FOLDER/kp2pcm/track has a file for each resource of ocf:kp2pcm:track, which says what to look at. The kernel tells of links
and of addresses, so that nothing has to be asked again and again. If somebody has deleted an address, its agent is called,
which adds it again if it belongs here. Now and then what Pacemaker believes is compared with what is: if a difference lasts,
Pacemaker is asked to look again. Nothing is ever taken away from a node here.
"""

import fcntl
import glob
import os
import select
import shutil
import signal
import socket
import subprocess
import sys
import syslog
import time
import traceback

FOLDER, NODE, AGENT = sys.argv[1:]
OWN = FOLDER + "/kp2pcm"
# Until a resource that has been stopped can have been started again.
KEPT_S = 10
LOOK_S, LOOK_AGAIN_S = 60, 5
# Between two looks at the addresses: a start adds many, and the kernel tells of each.
PAUSE_S = 0.2
# Until a link that is back counts. Corosync has to find the other nodes again, or this one would take the addresses as if
# it were alone. And the transition-delay begins again at each change, so that a link that flaps would hold up all.
BACK_S = 2
RTMGRP_LINK, RTMGRP_IPV4_IFADDR, RTMGRP_IPV6_IFADDR = 0x1, 0x10, 0x100


def say(text):
    """Names and commands may have any bytes."""
    syslog.syslog(os.fsencode(text).decode(errors="backslashreplace"))


def read(path, longest=65536):
    """What is in a file, or nothing if there is none. All processes are read again and again, and open() takes twice as long."""
    try:
        file = os.open(path, os.O_RDONLY | os.O_NONBLOCK)
    except OSError:
        return b""
    try:
        return os.read(file, longest)
    except OSError:
        return b""
    finally:
        os.close(file)


def ask(*command):
    """What a program says, or nothing if it fails."""
    show_life()
    try:
        done = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
                              timeout=5)
    except (OSError, subprocess.TimeoutExpired):
        return None
    return os.fsdecode(done.stdout) if done.returncode == 0 else None


def show_life():
    """The agents look at it, and end a process that hangs. Always as long, so that nobody reads half of it."""
    os.pwrite(ALIVE.fileno(), b"%-40s\n" % (b"%d %s" % (os.getpid(), read("/proc/uptime").split(b".")[0])), 0)


class Tracked:
    """What one resource tracks. "value" is that of its node attribute, "told" what Pacemaker has been told."""

    every_s = 5.0
    # A script that runs.
    child = None
    noted = ""

    def __init__(self, name, settings, words):
        self.name, self.settings, self.words = name, settings, words
        self.attribute = settings["name"]
        self.value = self.told = None
        self.due = 0.0
        self.prepare()

    def prepare(self):
        pass

    def number(self, name, usual):
        return float(self.settings.get(name) or usual)

    def change(self, value, why):
        if value != self.value and (self.value, value) != (None, "0"):
            say("%s: %s" % (self.name, why))
        self.value = value

    def tell(self):
        """Whether Pacemaker knows."""
        if self.value not in (None, self.told):
            if ask("attrd_updater", "-n", self.attribute, "-U", self.value, "-d", "0") is None:
                return False
            self.told = self.value
        return True

    def step(self, now):
        if now >= self.due:
            self.due = now + self.every_s
            self.look(now)


class Link(Tracked):
    """An interface, which is up as Keepalived sees it: set up, and with a link."""

    counts_at = 0.0

    def look(self, now):
        interface = "/sys/class/net/" + self.words[0]
        is_up = int(read(interface + "/flags") or b"0", 16) & 1
        state = read(interface + "/operstate").strip()
        has_link = is_up and state in (b"up", b"unknown")
        self.counts_at = (self.counts_at or now + BACK_S) if has_link and self.value == "1" else 0.0
        if now < self.counts_at:
            self.due = self.counts_at
            return
        self.counts_at = 0.0
        self.change("0" if has_link else "1", "it has a link" if has_link else "it has no link")


class File(Tracked):
    """A number in a file, read as Keepalived reads it: a whole number at its start, 0 if there is none. One beyond 32 bits is
    not used, and the one before stays."""

    every_s = 0.2
    content = None
    number_in_file = 0

    def look(self, now):
        path = self.words[0]
        # Keepalived tracks no file whose folder is not there at the start.
        if self.content is None and not os.path.isdir(os.path.dirname(path) or "/"):
            self.change("0", "its folder is not there")
            return
        content = read(path, 127) if os.path.isfile(path) else b""
        if content == self.content:
            return
        if not content and self.content is not None and os.path.isfile(path) and not stays_empty(path):
            return
        self.content = content
        number = whole_number(content.split(b"\0")[0].decode("latin-1"))
        if -(2**31) <= number <= 2**31:
            self.number_in_file = number
        else:
            say("%s: a number beyond 32 bits is not used" % self.name)
        self.change(self.effect(), "it says %d" % self.number_in_file)

    def effect(self):
        """What the number does to a priority."""
        weight, is_reversed = int(self.number("weight", 1)), self.settings.get("reverse") == "true"
        if weight == 0:
            return "-INFINITY" if (self.number_in_file == 0) == is_reversed else "0"
        score = self.number_in_file * weight * (-1 if is_reversed else 1)
        return "-INFINITY" if score <= -254 else str(min(score, 253))


def stays_empty(path):
    """Keepalived reads a file when it is closed, and "check >file" has emptied it long before. The kernel gives no lease on
    a file that is open for writing."""
    try:
        with open(path, "rb") as file:
            fcntl.fcntl(file, fcntl.F_SETLEASE, fcntl.F_RDLCK)
            return not file.read(1)
    except OSError as error:
        return not isinstance(error, BlockingIOError)


def whole_number(text):
    """As strtol reads it with base 0."""
    text = text.lstrip(" \t\n\v\f\r")
    sign = -1 if text[:1] == "-" else 1
    text = text[1:] if text[:1] in ("-", "+") else text
    base = 10
    if text[:2].lower() == "0x" and text[2:3].lower() in tuple("0123456789abcdef"):
        text, base = text[2:], 16
    elif text[:1] == "0":
        base = 8
    digits = ""
    for letter in text:
        if letter.lower() not in "0123456789abcdef"[:base]:
            break
        digits += letter
    return sign * int(digits or "0", base)


class Process(Tracked):
    """Whether enough processes run, and not too many, compared as Keepalived compares them."""

    every_s = 0.25
    found = ()
    scanned = until = 0.0
    # What all resources have read at the same time: when, and the text of each process by the name of its file.
    read_at, texts = 0.0, {}

    def look(self, now):
        is_first, count, most = self.value is None, len(self.found), self.settings.get("quorum_max")
        # Those that are known are soon looked at; all others now and then, and before a change counts.
        self.found = [process for process in self.found if self.is_meant(self.text_of(process))]
        if (is_first or self.until or len(self.found) < count
                or now >= self.scanned + (2 if self.value == "0" and not most else 0.5)):
            self.scanned = now
            texts = self.all_texts(now if is_first else now - PAUSE_S)
            self.found = [process for process, text in texts.items() if self.is_meant(text)]
        found = len(self.found)
        value = "0" if self.number("quorum", 1) <= found <= (int(most) if most else found) else "1"
        if value == self.value:
            self.until = 0.0
            return
        if not is_first and not self.until:
            self.until = now + self.delay(count, found)
        if now >= self.until:
            self.until = 0.0
            self.change(value, "%d processes run" % found)

    def delay(self, before, found):
        """How long a change must last, by what brought it about. The first process was not forked by one that counts."""
        if found < before:
            return self.number("terminate_delay", 0)
        return 0 if before == 0 and self.number("quorum", 1) <= 1 else self.number("fork_delay", 0)

    def prepare(self):
        self.match = self.settings.get("match") or "name"
        self.file = "stat" if self.match == "name" else "cmdline"
        words = self.words[:1] if self.match in ("name", "command") else self.words
        self.wanted = b"".join(os.fsencode(word) + b"\0" for word in words)

    def text_of(self, process):
        return read("/proc/%s/%s" % (process, self.file))

    def all_texts(self, oldest):
        if Process.read_at < oldest:
            Process.read_at, Process.texts = time.monotonic(), {}
        if self.file not in self.texts:
            self.texts[self.file] = {name: self.text_of(name) for name in os.listdir("/proc") if name.isdigit()}
        return self.texts[self.file]

    def is_meant(self, line):
        match, wanted = self.match, self.wanted
        if match == "name":
            name, _, rest = line.partition(b"(")[2].partition(b")")
            return name == wanted[:-1] and not rest.startswith(b" Z")
        if match == "exact":
            return line == wanted
        if match == "initial" and len(self.words) > 1:
            return line.startswith(wanted[:-1]) and len(line) >= len(wanted)
        return line.startswith(wanted)


class Script(Tracked):
    """A command, run as Keepalived runs it: without a shell between, in /, as its user with one group only, its output thrown
    away. All its processes are ended when it takes too long."""

    ends = streak = 0
    is_late = False

    def prepare(self):
        self.every_s = self.number("interval", 0) or 2.0

    def step(self, now):
        if self.child:
            self.wait(now)
        if not self.child and now >= self.due:
            self.due = now + self.every_s
            self.run(now)

    def run(self, now):
        if not shutil.which(self.words[0]):
            self.change("absent", "not there or not executable: " + self.words[0])
            return
        user, group = int(self.settings["uid"]), int(self.settings["gid"])

        def become():
            os.setgroups([group])
            os.setgid(group)
            os.setuid(user)

        nothing = subprocess.DEVNULL
        # Without anything to do in between, Python starts it faster.
        is_other = os.getuid() == 0 and (user, group) != (0, 0)
        # As the children of Keepalived: their files are for their owner only.
        usual = os.umask(0o177)
        try:
            self.child = subprocess.Popen(self.words, cwd="/", stdin=nothing, stdout=nothing, stderr=nothing,
                                          start_new_session=True, preexec_fn=become if is_other else None)
        except (OSError, subprocess.SubprocessError) as error:
            self.count("1", str(error))
            return
        finally:
            os.umask(usual)
        self.ends, self.is_late = now + self.number("timeout", 10), False

    def wait(self, now):
        status = self.child.poll()
        if status is None and now < self.ends:
            return
        if status is None:
            # After two seconds SIGKILL.
            self.kill(signal.SIGKILL if self.is_late else signal.SIGTERM)
            self.ends, self.is_late = now + 2, True
            return
        if self.is_late:
            # What ignored SIGTERM while its parent obeyed is still there.
            self.kill(signal.SIGKILL)
        self.child = None
        self.count("0" if status == 0 and not self.is_late else "1",
                   "it took too long" if self.is_late else "it ended with %d" % status)

    def kill(self, number):
        try:
            os.killpg(self.child.pid, number)
        except OSError:
            pass

    def count(self, value, why):
        """The first result decides, whatever rise and fall are. "streak" is how many in a row have said the opposite."""
        if self.value in (None, "absent"):
            self.change(value, why)
            return
        self.streak = 0 if value == self.value else self.streak + 1
        if self.streak >= self.number("rise" if value == "0" else "fall", 1):
            self.change(value, "%s after %d results (%s)" % ("good" if value == "0" else "bad", self.streak, why))
            self.streak = 0


KINDS = {"interface": Link, "file": File, "process": Process, "command": Script}


class Watch:
    def __init__(self):
        self.tracked, self.leaving, self.names = {}, {}, None
        # Scripts that still run, though their resource has been stopped or changed.
        self.former = []
        self.kernel = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW | socket.SOCK_NONBLOCK, socket.NETLINK_ROUTE)
        self.kernel.bind((0, RTMGRP_LINK | RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR))
        self.tell_due = self.addresses_due = self.addresses_seen = 0.0
        self.beliefs_due = time.monotonic() + LOOK_AGAIN_S
        self.differences = set()
        # By resource the agent that adds its addresses again.
        self.helpers = {}
        self.idle_since = None

    def run(self):
        """Until nothing needs it, or somebody has taken its folder away."""
        last = time.monotonic()
        while os.path.exists(OWN + "/track") and is_own(ALIVE):
            now = time.monotonic()
            # A machine that has paused may have been given up by the others.
            if now - last > 3:
                self.look_soon(now)
            last = now
            self.read_resources(now)
            for one in self.tracked.values():
                one.step(now)
            for one in self.former:
                one.wait(now)
            self.former = [one for one in self.former if one.child]
            self.tell(now)
            if now >= self.addresses_due:
                self.addresses_due, self.addresses_seen = now + LOOK_S, now
                self.put_back_addresses()
            if now >= self.beliefs_due:
                if b"/watch.py" not in read(AGENT, 1 << 20):
                    # That of an earlier release is installed again, and looks by itself.
                    shutil.rmtree(OWN)
                    return
                self.beliefs_due = now + (LOOK_AGAIN_S if self.compare_beliefs() else LOOK_S)
            if self.is_over(now):
                return
            show_life()
            self.wait(now)

    def tell(self, now):
        """An attribute daemon that does not answer is not asked for each attribute, or all else would wait."""
        if now >= self.tell_due and not all(one.tell() for one in self.tracked.values()):
            self.tell_due = time.monotonic() + 1

    def look_soon(self, now):
        self.beliefs_due = min(self.beliefs_due, now + LOOK_AGAIN_S)

    def wait(self, now):
        due = [one.ends if one.child else one.due for one in [*self.tracked.values(), *self.former]]
        ends = min([now + 1, self.addresses_due, *due])
        ready = select.select([self.kernel, WOKEN], [], [], max(0.0, ends - time.monotonic()))[0]
        if WOKEN in ready and signal.SIGHUP in os.read(WOKEN, 4096):
            # A resource has been started, or Pacemaker has asked for one, as it does when it starts itself.
            self.names = None
            self.look_soon(now)
        if self.kernel in ready:
            self.hear()

    def hear(self):
        """Something about links or addresses has changed: all are read again, whatever messages may have been lost."""
        try:
            while self.kernel.recv(65536):
                pass
        except OSError:
            pass
        self.addresses_due = self.addresses_seen + PAUSE_S
        for one in self.tracked.values():
            if isinstance(one, Link):
                one.due = 0.0

    def read_resources(self, now):
        over = [name for name, until in self.leaving.items() if now >= until]
        cluster = cluster_in_charge() if over else None
        if cluster is not None and not is_idle(cluster):
            # The node may just be returning, with addresses that come before its resources: they would leave again.
            self.leaving.update(dict.fromkeys(over, now + KEPT_S))
            over = []
        for attribute in over:
            del self.leaving[attribute]
            ask("attrd_updater", "-n", attribute, "-D", "-d", "0")
        try:
            names = os.listdir(OWN + "/track")
        except OSError:
            return
        if names == self.names:
            return
        self.names = names
        there = {}
        for name in names:
            path = OWN + "/track/" + name
            before, content, noted = self.tracked.get(name), read(path), written_at(path)
            one = there[name] = before if before and before.content_of_file == content else resource(name, content)
            if one and one.noted != noted:
                # It has been started again, maybe in another cluster, which knows nothing yet.
                one.noted, one.told = noted, None
        for name, one in self.tracked.items():
            if name not in there:
                # Without the attribute the node, which may be the holder, would lose the addresses.
                self.leaving[one.attribute] = now + KEPT_S
            if one.child and there.get(name) is not one:
                self.former.append(one)
        self.tracked = {name: one for name, one in there.items() if one}
        for one in self.tracked.values():
            self.leaving.pop(one.attribute, None)

    def is_over(self, now):
        if self.tracked or self.leaving or self.former or held_here():
            self.idle_since = None
            return False
        self.idle_since = self.idle_since or now
        return now > self.idle_since + KEPT_S

    def put_back_addresses(self):
        self.helpers = {name: helper for name, helper in self.helpers.items() if helper.poll() is None}
        held = held_here()
        there = addresses() if held else ()
        missing = [name for name, (entries, _) in held.items() if there and not there.issuperset(map(key_of, entries))]
        # A script may take them away in maintenance mode, and an agent may not have been asked to stop.
        cluster = cluster_in_charge() if missing else None
        running = resources(cluster)
        for name in missing:
            if name in self.helpers:
                self.addresses_due = self.addresses_seen + 1
            elif running.get(name):
                say("%s: somebody has deleted an address" % name)
                # It looks again, since Pacemaker may just be moving them.
                environment = held[name][1]
                again = """/bin/sh "$AGENT" monitor; for route; do crm_resource --force-check --resource "$route"; done"""
                self.helpers[name] = subprocess.Popen(["/bin/sh", "-c", again, "sh", *routes_with(cluster, name)],
                                                      env=environment)

    def compare_beliefs(self):
        """Whether Pacemaker believes something that is not so, which has to be looked at again soon."""
        cluster = cluster_in_charge()
        if cluster is None:
            return False
        values = {one.get("name"): one.get("value") for node in cluster.iter("node") if node.get("name") == NODE
                  for one in node.findall("attribute")}
        held = held_here()
        lost = {one for one in self.tracked.values() if one.told and values.get(one.attribute) != one.told}
        wrong = {name for name, is_here in resources(cluster).items() if (name in held) != is_here}
        lasting = self.differences & (lost | wrong)
        self.differences = lost | wrong
        if lasting and is_idle(cluster):
            self.differences = set()
            if lost & lasting:
                ask("attrd_updater", "--refresh")
            for one in lost & lasting:
                say("%s: Pacemaker has lost what it was told, and is told again" % one.name)
                one.told = None
            for name in wrong & lasting:
                say("%s: Pacemaker is wrong about this node, and looks again" % name)
                ask("crm_resource", "--refresh", "--resource", name, "--node", NODE)
        return bool(self.differences)


def cluster_in_charge():
    """What crm_mon says, if Pacemaker looks after this node: not in maintenance mode."""
    import xml.etree.ElementTree as tree
    try:
        cluster = tree.fromstring(ask("crm_mon", "-1", "-r", "-A", "--output-as=xml") or "")
    except tree.ParseError:
        return None
    own = [node for node in cluster.iter("node") if node.get("name") == NODE and node.get("online") == "true"]
    modes = [*(node.get("maintenance") for node in own),
             *(one.get("maintenance-mode") for one in cluster.iter("cluster_options"))]
    return cluster if own and "true" not in modes else None


def resources(cluster):
    """Of our agents of addresses: whether Pacemaker believes that they run here."""
    return {one.get("id"): any(node.get("name") == NODE for node in one.iter("node"))
            for one in (() if cluster is None else cluster.iter("resource"))
            if ":kp2pcm:" in one.get("resource_agent", "") and one.get("managed") != "false"
            and one.get("resource_agent").endswith((":vip", "IPaddr2", "address", "addresses"))}


def routes_with(cluster, name):
    """Those in the group of a resource, in their order. The kernel removes with an address the routes that need it."""
    return [one.get("id") for group in cluster.iter("group") if any(member.get("id") == name for member in group)
            for one in group if one.get("resource_agent", "").endswith((":kp2pcm:ip-route", ":kp2pcm:route"))
            and one.get("managed") != "false"]


def is_idle(cluster):
    """Whether no transition runs."""
    leader = cluster.find(".//current_dc")
    name = leader.get("name") if leader is not None else None
    return bool(name) and "S_IDLE" in (ask("crmadmin", "--status", name) or "")


def resource(name, content):
    """A file has pairs of a setting and its value, then "words" and what is tracked, each ended by a NUL. An empty one is of a
    resource that this node refuses: its attribute stays as the agent has set it."""
    fields = os.fsdecode(content).split("\0")[:-1]
    if "words" not in fields:
        return None
    end = fields.index("words")
    settings = dict(zip(fields[:end:2], fields[1:end:2]))
    one = KINDS[settings["kind"]](name, settings, fields[end + 1:])
    one.content_of_file = content
    return one


def held_here():
    """By resource the addresses that its agent has added, and how to call it: the first line of its state, and the others."""
    held = {}
    for path in glob.glob(FOLDER + "/*.state"):
        written = written_at(path)
        entries, *settings = os.fsdecode(read(path, 1 << 24)).split("\n")
        environment = dict(line.split("=", 1) for line in settings if "=" in line)
        if "AGENT" in environment:
            # With the time the agent sees whether this state is still meant.
            environment.update(OCF_RESKEY_CRM_meta_interval="10000", STATE_SEEN_AT=written)
            held[environment.get("OCF_RESOURCE_INSTANCE")] = entries.split(), environment
    return held


def written_at(path):
    """As stat(1) shows it: seconds with nine decimals."""
    try:
        return "%d.%09d" % divmod(os.stat(path).st_mtime_ns, 10**9)
    except OSError:
        return ""


def key_of(entry):
    """"ADDRESS/LENGTH%INTERFACE", without a label."""
    place, _, interface = entry.partition("%")
    return place + "%" + interface.partition(":")[0]


def addresses():
    there = set()
    for line in (ask("ip", "-o", "address", "show") or "").splitlines():
        words = line.split()
        place = words[5] if words[4] == "peer" else words[3]
        there.add("%s/%s%%%s" % (words[3].partition("/")[0], place.partition("/")[2], words[1]))
    return there


def is_own(file):
    """Whether a file that is open still has its name."""
    try:
        return os.path.samestat(os.stat(file.name), os.fstat(file.fileno()))
    except OSError:
        return False


syslog.openlog("kp2pcm")
os.chdir("/")
# The end of a script, another resource, and somebody who opens a file during a lease.
WOKEN, waker = os.pipe()
for end in WOKEN, waker:
    os.set_blocking(end, False)
signal.set_wakeup_fd(waker)
for number in signal.SIGCHLD, signal.SIGHUP, signal.SIGIO:
    signal.signal(number, lambda *_: None)
# One that has just been killed, or is about to end, still has the lock for a moment. Never two at once.
only_one = open(OWN + "/process", "w")
signal.alarm(3)
fcntl.flock(only_one, fcntl.LOCK_EX)
signal.alarm(0)
# Scripts get nothing of the resource whose agent has started this process.
for variable in [name for name in os.environ if name.startswith("OCF_")]:
    del os.environ[variable]
# As the children of Keepalived, scripts have no further groups.
if os.getuid() == 0:
    os.setgroups([0])
ALIVE = open(OWN + "/alive", "w")
show_life()
try:
    Watch().run()
except Exception:
    # Pacemaker starts it again.
    say(traceback.format_exc())
    raise
if is_own(ALIVE):
    # From now on an agent starts another one. Has one just relied on this one?
    os.unlink(ALIVE.name)
    if held_here() or any(map(read, glob.glob(OWN + "/track/*"))):
        os.execv(sys.executable, [sys.executable, *sys.argv])
