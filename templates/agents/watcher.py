"""kp2pcm's watcher passes the kernel's events about links and addresses to the resource agents.

  watcher.py start FOLDER NODE   starts the watcher unless a healthy one runs; the agents call this
  watcher.py run FOLDER          is the watcher; KP_NODE names the node, so that `pgrep -f` does not find that name

Only the fast profile installs it. FOLDER holds the state files of the agents. When a tracked link changes, or somebody deletes
a VIP, the watcher calls the monitor of that resource at once. It decides nothing itself, and never removes a VIP. It exits when
no resource needs it, or when this file or FOLDER/kp2pcm is removed.
"""

import fcntl
import glob
import hashlib
import os
import select
import signal
import socket
import subprocess
import sys
import syslog
import time
from typing import IO, Dict, List, NamedTuple, Optional, Set, Tuple
from xml.etree import ElementTree

PROGRAM = os.path.abspath(__file__)
UNIT = "kp2pcm-watcher.service"
SYSTEM_FOLDER = "/run/resource-agents"
# The watcher keeps running for this long after the last resource has stopped, because Pacemaker may only be restarting
# it.
IDLE_S = 10.0
COMPARE_S, COMPARE_AGAIN_S = 60.0, 5.0
# PAUSE_S is the minimum time between two reactions, because the kernel sends one event for each VIP that a start adds.
PAUSE_S = 0.2
HEARTBEAT_S = 20
RTMGRP_LINK, RTMGRP_IPV4_IFADDR, RTMGRP_IPV6_IFADDR = 0x1, 0x10, 0x100
# A cluster of kp2pcm 1 may use the last two names, until the update has changed its resources.
VIP_AGENTS = ("vip", "address", "addresses")
ROUTE_AGENTS = ("ip-route",)

Environment = Dict[str, str]
Cluster = ElementTree.Element


class Link(NamedTuple):
    """A resource of ocf:kp2pcm:track that tracks an interface."""

    resource: str
    attribute: str
    interface: str
    result_file: str


class Vips(NamedTuple):
    """The addresses that a resource has added, and the environment with which its agent is called."""

    addresses: Set[str]
    environment: Environment


def read_text(path: str) -> str:
    """Returns the content of the file, or an empty string if it cannot be read."""
    try:
        with open(path, "rb") as file:
            return os.fsdecode(file.read())
    except OSError:
        return ""


def run_command(*command: str) -> Optional[str]:
    """Returns the standard output, or None after a failure or timeout."""
    try:
        done = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
                              timeout=5)
    except (OSError, subprocess.TimeoutExpired):
        return None
    return os.fsdecode(done.stdout) if done.returncode == 0 else None


def read_uptime() -> int:
    return int(float(read_text("/proc/uptime").split()[0]))


def read_links(folder: str) -> List[Link]:
    links = []
    for path in glob.glob(glob.escape(folder) + "/track-*.state"):
        words = read_text(path).split(" ")
        if len(words) > 2 and words[1] == "interface":
            links.append(Link(os.path.basename(path)[len("track-"):-len(".state")], words[0], words[2], path + ".result"))
    return links


def read_link_state(interface: str) -> str:
    return "".join(read_text("/sys/class/net/%s/%s" % (interface, name)) for name in ("flags", "operstate"))


def find_recheck_delay(result: str) -> Optional[float]:
    """Returns the seconds until a link must be checked again even without an event, or None if its result is final.

    parts/check-result.sh describes the fields of the result.
    """
    words = result.split()
    if len(words) != 7:
        return 1.0
    value, _, _, deadline, reported, attrd, _ = words
    if deadline != "-":
        return PAUSE_S
    is_lost = attrd != "-" and read_text("/proc/%s/comm" % attrd) != "pacemaker-attrd\n"
    return 1.0 if reported != value or is_lost else None


def read_vips(folder: str) -> Dict[str, Vips]:
    """Reads the state files of the VIP agent. The first line has the VIPs, and the other lines have the environment."""
    held = {}
    for path in glob.glob(glob.escape(folder) + "/*.state"):
        text = read_text(path)
        entries, *lines = text.split("\n")
        environment = {name: value for name, _, value in (line.partition("=") for line in lines) if name}
        if "AGENT" in environment:
            # The checksum lets the agent detect that Pacemaker has stopped or changed the resource in the meantime.
            environment.update(OCF_RESKEY_CRM_meta_interval="10000",
                               STATE_CHECKSUM=hashlib.sha256(os.fsencode(text)).hexdigest())
            held[environment.get("OCF_RESOURCE_INSTANCE", "")] = Vips(set(map(remove_label, entries.split())), environment)
    return held


def remove_label(entry: str) -> str:
    """Turns ADDRESS/LENGTH%INTERFACE:LABEL into ADDRESS/LENGTH%INTERFACE."""
    address, _, interface = entry.partition("%")
    return address + "%" + interface.partition(":")[0]


def parse_addresses(output: str) -> Set[str]:
    """Reads the output of `ip -o address show` as ADDRESS/LENGTH%INTERFACE."""
    addresses = set()
    for words in map(str.split, output.splitlines()):
        network = words[5] if words[4] == "peer" else words[3]
        addresses.add("%s/%s%%%s" % (words[3].partition("/")[0], network.partition("/")[2], words[1]))
    return addresses


def parse_managed_cluster(output: str, node: str) -> Optional[Cluster]:
    """Returns the status from crm_mon, or None if the node is offline or in maintenance mode."""
    try:
        cluster = ElementTree.fromstring(output)
    except ElementTree.ParseError:
        return None
    own = [one for one in cluster.iter("node") if one.get("name") == node and one.get("online") == "true"]
    modes = [one.get("maintenance") for one in own] + [one.get("maintenance-mode") for one in cluster.iter("cluster_options")]
    return cluster if own and "true" not in modes else None


def is_managed(resource: ElementTree.Element, agents: Tuple[str, ...]) -> bool:
    provider, _, agent = resource.get("resource_agent", "").rpartition(":")
    return provider.endswith(":kp2pcm") and agent in agents and resource.get("managed") != "false"


def find_vip_resources(cluster: Cluster, node: str) -> Dict[str, bool]:
    """Returns for each managed VIP resource whether Pacemaker believes that it runs on the node."""
    return {one.get("id", ""): any(place.get("name") == node for place in one.iter("node"))
            for one in cluster.iter("resource") if is_managed(one, VIP_AGENTS)}


def find_routes(cluster: Cluster, resource: str) -> List[str]:
    """Returns the routes in the group of a resource. The kernel deletes them together with the VIP that they need."""
    return [one.get("id", "") for group in cluster.iter("group") if any(member.get("id") == resource for member in group)
            for one in group if is_managed(one, ROUTE_AGENTS)]


class Watcher:
    def __init__(self, folder: str, node: str, heartbeat: IO[bytes]) -> None:
        self.folder, self.node, self.heartbeat = folder, node, heartbeat
        self.kernel = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW | socket.SOCK_NONBLOCK, socket.NETLINK_ROUTE)
        self.kernel.bind((0, RTMGRP_LINK | RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR))
        # This maps each resource ID to its agent process, while that process is running.
        self.agents: Dict[str, "subprocess.Popen[bytes]"] = {}
        # This maps each link to its state at the last call of its agent, and to the time of that call.
        self.checked_links: Dict[Link, Tuple[str, float]] = {}
        self.addresses_due = self.addresses_read_at = 0.0
        self.comparison_due = time.monotonic() + COMPARE_AGAIN_S
        self.differences: Set[str] = set()

    def run(self) -> None:
        installed = read_version()
        needed_at = last_round = time.monotonic()
        while is_still_at_its_path(self.heartbeat) and read_version() == installed and time.monotonic() < needed_at + IDLE_S:
            now = time.monotonic()
            # After a pause of this machine, the other nodes may have taken over its VIPs, so the status is compared
            # soon.
            if now - last_round > 3:
                self.comparison_due = min(self.comparison_due, now + COMPARE_AGAIN_S)
            last_round = now
            self.write_heartbeat()
            self.agents = {resource: agent for resource, agent in self.agents.items() if agent.poll() is None}
            links, held = read_links(self.folder), read_vips(self.folder)
            due = [now + 1] + [self.check_link(link, now) for link in links]
            if now >= self.addresses_due:
                self.addresses_due, self.addresses_read_at = now + COMPARE_S, now
                self.restore_vips(held)
            if now >= self.comparison_due:
                self.comparison_due = now + (COMPARE_AGAIN_S if self.compare_with_pacemaker() else COMPARE_S)
            if links or held:
                needed_at = time.monotonic()
            self.wait_for_event(min(self.addresses_due, self.comparison_due, *due))

    def write_heartbeat(self) -> None:
        """Overwrites the heartbeat with a line of fixed length, so that a reader never sees a partial line."""
        os.pwrite(self.heartbeat.fileno(), b"%-40s\n" % (b"%d %d" % (os.getpid(), read_uptime())), 0)

    def run_with_heartbeat(self, *command: str) -> str:
        self.write_heartbeat()
        return run_command(*command) or ""

    def wait_for_event(self, until: float) -> None:
        """Waits for a netlink message and discards it. The caller reads all state again, so a lost message does no harm."""
        if not select.select([self.kernel], [], [], max(0.0, until - time.monotonic()))[0]:
            return
        try:
            while self.kernel.recv(65536):
                pass
        except OSError:
            pass
        self.addresses_due = self.addresses_read_at + PAUSE_S

    def check_link(self, link: Link, now: float) -> float:
        """Calls the agent if the link has changed or its result is not final. Returns the time of the next check."""
        state = read_link_state(link.interface)
        known_state, checked_at = self.checked_links.get(link, (None, 0.0))
        delay = 0.0 if state != known_state else find_recheck_delay(read_text(link.result_file))
        if link.resource in self.agents:
            return now + PAUSE_S / 2
        if delay is None:
            return now + 1
        if now < checked_at + delay:
            return checked_at + delay
        self.checked_links[link] = state, now
        environment = dict(PATH=os.environ.get("PATH", os.defpath), HA_RSCTMP=self.folder, OCF_RESOURCE_INSTANCE=link.resource,
                           OCF_RESKEY_name=link.attribute, OCF_RESKEY_interface=link.interface,
                           OCF_RESKEY_CRM_meta_on_node=self.node, OCF_RESKEY_CRM_meta_interval="10000")
        agent = os.path.join(os.path.dirname(PROGRAM), "track")
        self.agents[link.resource] = subprocess.Popen(["/bin/sh", agent, "monitor"], env=environment)
        return now + PAUSE_S

    def read_cluster(self) -> Optional[Cluster]:
        return parse_managed_cluster(self.run_with_heartbeat("crm_mon", "-1", "-r", "--output-as=xml"), self.node)

    def restore_vips(self, held: Dict[str, Vips]) -> None:
        present = parse_addresses(self.run_with_heartbeat("ip", "-o", "address", "show")) if held else set()
        incomplete = [resource for resource, vips in held.items() if present and not vips.addresses <= present]
        # In maintenance mode an administrator may remove VIPs on purpose.
        cluster = self.read_cluster() if incomplete else None
        if cluster is None:
            return
        running = find_vip_resources(cluster, self.node)
        for resource in incomplete:
            if resource in self.agents:
                self.addresses_due = self.addresses_read_at + 1
            elif running.get(resource):
                syslog.syslog("%s: a VIP has been deleted" % resource)
                script = '/bin/sh "$AGENT" monitor; for route; do crm_resource --force-check --resource "$route"; done'
                self.agents[resource] = subprocess.Popen(["/bin/sh", "-c", script, "sh", *find_routes(cluster, resource)],
                                                         env=held[resource].environment)

    def compare_with_pacemaker(self) -> bool:
        """Makes Pacemaker probe each VIP resource whose status was wrong twice in a row, as happens after a long pause.

        Returns True if a difference remains.
        """
        cluster = self.read_cluster()
        if cluster is None:
            return False
        held = read_vips(self.folder)
        wrong = {resource for resource, is_here in find_vip_resources(cluster, self.node).items()
                 if (resource in held) != is_here}
        lasting, self.differences = self.differences & wrong, wrong
        if lasting and self.is_idle(cluster):
            self.differences = set()
            for resource in lasting:
                syslog.syslog("%s: Pacemaker's status is wrong for this node; refreshing it" % resource)
                self.run_with_heartbeat("crm_resource", "--refresh", "--resource", resource, "--node", self.node)
        return bool(self.differences)

    def is_idle(self, cluster: Cluster) -> bool:
        controller = cluster.find(".//current_dc")
        name = None if controller is None else controller.get("name")
        return name is not None and "S_IDLE" in self.run_with_heartbeat("crmadmin", "--status", name)


def read_version() -> Optional[Tuple[int, int]]:
    """Returns the inode and modification time of this program, or None if its file has been removed."""
    try:
        status = os.stat(PROGRAM)
    except OSError:
        return None
    return status.st_ino, status.st_mtime_ns


def is_still_at_its_path(file: IO[bytes]) -> bool:
    try:
        return os.path.samestat(os.stat(file.name), os.fstat(file.fileno()))
    except OSError:
        return False


def find_watcher(folder: str) -> Tuple[Optional[int], bool]:
    """Returns the pid of the watcher if one runs, and whether its heartbeat is recent."""
    words = read_text(folder + "/kp2pcm/heartbeat").split()
    if len(words) != 2 or "\0run\0%s\0" % folder not in read_text("/proc/%s/cmdline" % words[0]):
        return None, False
    return int(words[0]), read_uptime() - int(words[1]) <= HEARTBEAT_S


def start_unit(command: List[str], node: str) -> bool:
    """Starts the watcher in its own systemd unit.

    The unit gives it a clean environment, and keeps needrestart from restarting Pacemaker because of the watcher.
    """
    run_command("systemctl", "stop", UNIT)
    return run_command("systemd-run", "--collect", "--unit", UNIT, "--property=Restart=on-failure", "--setenv=KP_NODE=" + node,
                       "--description=kp2pcm: reports link changes and deleted VIPs to Pacemaker", *command) is not None


def start(folder: str, node: str) -> int:
    os.makedirs(folder + "/kp2pcm", exist_ok=True)
    with open(folder + "/kp2pcm/start.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        pid, is_healthy = find_watcher(folder)
        if is_healthy:
            return 0
        if pid is not None:
            os.kill(pid, signal.SIGKILL)
        command = [sys.executable, "-IS", PROGRAM, "run", folder]
        if os.path.realpath(folder) != SYSTEM_FOLDER or not start_unit(command, node):
            subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
                             start_new_session=True, env={"PATH": os.environ.get("PATH", os.defpath), "KP_NODE": node})
        for _ in range(100):
            if find_watcher(folder)[1]:
                return 0
            time.sleep(0.05)
    return 1


def run(folder: str, node: str) -> int:
    syslog.openlog("kp2pcm-watcher")
    os.chdir("/")
    if not os.path.isdir(folder + "/kp2pcm"):
        return 0
    with open(folder + "/kp2pcm/watcher.lock", "w") as lock:
        # A watcher that has just been killed may hold the lock for a moment. If another watcher keeps the lock, SIGALRM
        # ends this process.
        signal.alarm(3)
        fcntl.flock(lock, fcntl.LOCK_EX)
        signal.alarm(0)
        with open(folder + "/kp2pcm/heartbeat", "wb") as heartbeat:
            Watcher(folder, node, heartbeat).run()
            if not is_still_at_its_path(heartbeat):
                return 0
            os.unlink(heartbeat.name)
    # The watcher restarts itself if resources still need it. This file may have been updated, or an agent may have
    # relied on the heartbeat just before it was removed.
    if read_version() is not None and (read_links(folder) or read_vips(folder)):
        return restart(folder, node)
    return 0


def restart(folder: str, node: str) -> int:
    os.execve(sys.executable, [sys.executable, "-IS", PROGRAM, "run", folder], dict(os.environ, KP_NODE=node))


def main(arguments: List[str]) -> int:
    if len(arguments) == 2 and arguments[0] == "run" and "KP_NODE" in os.environ:
        return run(arguments[1], os.environ["KP_NODE"])
    if len(arguments) != 3 or arguments[0] != "start":
        print(__doc__, file=sys.stderr)
        return 2
    return start(arguments[1], arguments[2])


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
