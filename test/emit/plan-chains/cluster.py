#!/usr/bin/python3
"""What the nodes of a cluster of files do, as crm_simulate says:

  cluster.py WORLD react            until there is nothing left to do
  cluster.py WORLD forget [ID]      the history of a resource, or of a group, and look again
  cluster.py WORLD remove ADDRESS   a line of `addresses`

`live.xml` has the configuration and the status. `addresses` has a line `NODE ADDRESS INTERFACE LENGTH` for each that is
up, `started` with which of them a resource was started, since it is stopped with these. `events` tells what happens.
"""
import pathlib
import re
import subprocess
import sys
import xml.etree.ElementTree as tree

world = pathlib.Path(sys.argv[1])
live = world / "live.xml"


def lines(name):
    return (world / name).read_text().splitlines() if (world / name).exists() else []


def keep(name, rows):
    (world / name).write_text("".join(row + "\n" for row in rows))


def happened(*words):
    with (world / "events").open("a") as events:
        print(*words, file=events)


def put_up(address):
    if address not in lines("addresses"):
        keep("addresses", [*lines("addresses"), address])
        happened("up", address)


def take_down(address):
    if address in lines("addresses"):
        keep("addresses", [one for one in lines("addresses") if one != address])
        happened("down", address)


def parameters(resource, node):
    """Those for the node come first."""
    found = {}
    for values in resource.findall("instance_attributes"):
        place = values.find("rule/expression")
        if place is None or place.get("value") == node:
            for pair in values.findall("nvpair"):
                found.setdefault(pair.get("name"), pair.get("value"))
    return found


def addresses(resource, node):
    own = parameters(resource, node)
    if resource.get("type") not in ("IPaddr2", "retry-IPaddr2", "vip", "address", "addresses"):
        return []
    found = []
    for entry in own.get("addresses", own.get("ip")).split():
        place, _, nic = entry.partition("%")
        ip, _, length = place.partition("/")
        found.append(f'{node} {ip} {nic.split(":")[0] or own["nic"]} {length or own["cidr_netmask"]}')
    return found


def do(action, name, node, resource):
    key = f"{name} {node} "
    started = [one[len(key):] for one in lines("started") if one.startswith(key)]
    others = [one for one in lines("started") if not one.startswith(key)]
    own = addresses(resource, node) if resource is not None else []
    happened(action, name, node)
    if action in ("start", "migrate_from"):
        for address in own:
            put_up(address)
        keep("started", others + [key + address for address in own])
    elif action == "stop":
        for address in started or own:
            take_down(address)
        keep("started", others)


def report(root):
    """Every check is good where it runs, but for those in `bad`."""
    states = {state.get("uname"): state for state in root.iter("node_state")}
    for check in root.findall("configuration/resources/clone/primitive"):
        attribute = parameters(check, None).get("name")
        if check.get("type") not in ("track", "track-script"):
            continue
        for node, state in states.items():
            pairs = state.find("transient_attributes/instance_attributes")
            if pairs is None:
                own = tree.SubElement(state, "transient_attributes", id=state.get("id"))
                pairs = tree.SubElement(own, "instance_attributes", id=f'status-{state.get("id")}')
            value = str(int(f"{node} {attribute}" in lines("bad")))
            pair = next((one for one in pairs if one.get("name") == attribute), None)
            if pair is None:
                pair = tree.SubElement(pairs, "nvpair", id=f'status-{state.get("id")}-{attribute}', name=attribute)
            pair.set("value", value)


def cancel(root, operation, node):
    """crm_simulate leaves it in the history, and notes the cancellation there."""
    for history in root.iterfind(f".//node_state[@uname='{node}']//lrm_resource"):
        history[:] = [one for one in history
                      if one.get("operation_key") != operation and one.get("operation") != "cancel"]


def delete(root, name, node):
    """It may also leave the history of what has gone."""
    for resources in root.iterfind(f".//node_state[@uname='{node}']//lrm_resources"):
        resources[:] = [one for one in resources if one.get("id") != name]


def simulate(*words):
    after = world / "after.xml"
    said = subprocess.run(["crm_simulate", "--simulate", "--xml-file", live, "--save-output", after, *words],
                          stdout=subprocess.PIPE, universal_newlines=True, check=True).stdout
    return said, after, re.findall(r"Resource action: (\S+) +(\w+)(=\d+)? on (\S+)", said)


def react():
    for _ in range(20):
        said, after, actions = simulate()
        resources = {one.get("id"): one for one in tree.parse(live).iter("primitive")}
        # A look at a node finds what is there.
        found = [f"--op-fail={name}_monitor_0@{node}=0" for name, action, often, node in actions
                 if action == "monitor" and not often and name in resources
                 and set(addresses(resources[name], node)) & set(lines("addresses"))]
        if found:
            said, after, actions = simulate(*found)
        root = tree.parse(after)
        for name, action, often, node in actions:
            if action == "delete":
                delete(root, name, node)
            elif not often:
                do(action, name.split(":")[0], node, resources.get(name.split(":")[0]))
            elif action == "cancel":
                cancel(root, f"{name}_monitor_{often[1:]}", node)
        report(root.getroot())
        root.write(live)
        if not re.search("(Resource|Cluster) action: ", said):
            return said
    sys.exit("The cluster finds no rest: " + said)


def forget(name):
    root = tree.parse(live)
    whole = next((one for one in root.iter() if one.tag in ("group", "clone") and one.get("id") == name), ())
    names = {name, *(one.get("id") for one in whole)}
    for resources in root.iter("lrm_resources"):
        resources[:] = [one for one in resources if name and one.get("id").split(":")[0] not in names]
    root.write(live)
    keep("started", [one for one in lines("started") if name and one.split()[0] not in names])


if sys.argv[2] == "react":
    print(react())
elif sys.argv[2] == "forget":
    forget(sys.argv[3])
else:
    take_down(sys.argv[3])
