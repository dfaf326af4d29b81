"""Brings what a new plan changes into the configuration that runs, and keeps what people have changed there.

  merge-plans.py LIVE FIRST NEXT NEW EARLIER...

After a run that was interrupted the cluster may have one plan or the other: it is the one that LIVE is most like. NEXT
becomes LIVE with the difference to the new plan. FIRST is the same, with what has to start at the end of its group,
since Pacemaker would start again what stands behind it. Prints

  say TEXT
  had FILE             the earlier plan
  release ID...        Pacemaker must forget them, and not stop them: another resource, another agent or systemd takes
                       over, or their stop would run notify scripts, or it does not know how they were started
  units NAME...        those that systemd takes over
  group NAME ADDRESS   an address that it has, and that runs: first those that it had before
  later ID/NAME=VALUE... ; ID...   parameters of running VIPs that neither file changes (no VALUE: delete it), and the
                       groups that must be started in place when they do change
"""
import re
import signal
import sys
import xml.etree.ElementTree as tree

PARTS = "crm_config", "resources", "constraints", "fencing-topology", "alerts"
REFERENCES = "rsc", "with-rsc", "first", "then", "reference"
# What the cluster sets itself, and what migrate.sh sets for a while.
PASSING = ("have-watchdog", "dc-version", "cluster-infrastructure", "cluster-name", "last-lrm-refresh",
           "maintenance-mode")
# Parameters of IPaddr2 that do not alter the address, so that a change needs no restart.
HARMLESS = "check_link_status", "proto", "arp_sender", "lvs_ipv6_addrlabel", "arp_count_refresh"
IPADDR2 = "IPaddr2", "retry-IPaddr2"
# The agents of the distribution that a plan may run through a wrapper of the same name.
WRAPPED = "nginx", "Filesystem", "exportfs", "pgsqlms", "redis"


def say(element, text):
    print("say", element.get("id"), text)


def held(resource):
    """The addresses that a resource has."""
    if resource.get("type") not in (*IPADDR2, "vip", "address", "addresses"):
        return set()
    values = [pair.get("value") for pair in resource.iter("nvpair") if pair.get("name") in ("ip", "addresses")]
    return {word.split("/")[0] for value in values for word in value.split()}


def agents(configuration):
    """The agent of each group member and cloned service. With another one Pacemaker would restart the resource."""
    services = [one for one in configuration.findall(".//clone/primitive")
                if one.get("type") in WRAPPED or one.get("class") == "systemd"]
    return {(one.get("id"), one.get("provider"), one.get("type"))
            for one in configuration.findall(".//group/primitive") + services}


def homes(configuration):
    """By address, its group and its resource."""
    return {address: (group.get("id"), one.get("id")) for group in configuration.iter("group") for one in group
            for address in held(one)}


def renamed_groups(old, new):
    """By its name before: a group is the one that had most of its addresses."""
    before, after = homes(old), homes(new)
    pairs = [(before[address][0], after[address][0]) for address in before if address in after]
    names = {}
    for one, other in sorted(set(pairs), key=lambda pair: (-pairs.count(pair), pair[0] != pair[1], pair)):
        if one not in names and other not in names.values():
            names[one] = other
    # One that goes must not be taken for another with its name.
    return {**{one: one + "-goes" for one, _ in before.values() if one not in names and one in names.values()}, **names}


def rename(configuration, names):
    # A shared resource of addresses has the name behind it.
    pattern = re.compile("(ip-|vips-|)(%s)(-.*|)" % "|".join(sorted(map(re.escape, names), key=len, reverse=True)))
    for element in configuration.iter():
        for attribute in {"id", *REFERENCES}.intersection(element.keys()):
            found = pattern.fullmatch(element.get(attribute))
            if found and names:
                element.set(attribute, found.group(1) + names[found.group(2)] + found.group(3))


def index(configuration):
    """Each element by what it is recognised by, with that of its parent."""
    found = {None: (None, configuration)}

    def add(element, home):
        key = element.tag, element.get("id", home)
        # pcs puts the score into the id.
        if element.tag == "rsc_location" and element.get("node") and not key[1].startswith(("cli-", "kp-")):
            key = element.get("rsc"), element.get("node")
        if element.get("name") not in PASSING:
            found.setdefault(key, (home, element))
            for child in element:
                add(child, key)

    for part in PARTS:
        section = configuration.find(part)
        add(tree.SubElement(configuration, part) if section is None else section, None)
    return found


def merge(old, new, live):
    was, wanted, now = map(index, (old, new, live))
    for key, (home, element) in wanted.items():
        (former_home, former), (place, found) = was.get(key, (None, None)), now.get(key, (None, None))
        if found is None and former is None and home in now:
            now[key] = home, tree.SubElement(now[home][1], element.tag, element.attrib)
        elif found is None and former is not None and former.attrib != element.attrib:
            say(element, "changes in the plan, but was removed from the cluster by hand. It is not restored.")
        elif found is not None and former is None and found.attrib != element.attrib:
            say(element, "already exists in the cluster and differs from the plan. It is left as it is.")
        elif found is not None and former is not None:
            if home != former_home and home in now:
                now[place][1].remove(found)
                now[home][1].append(found)
                now[key] = home, found
            change(former, element, found)
    planned = {address for address in homes(new) if not address.startswith("fe80")}
    for key, (place, found) in list(now.items()):
        if key not in wanted and key not in was and held(found) and held(found) <= planned:
            say(found, "is removed, because its VIP is now part of the plan.")
            now[place][1].remove(found)
            del now[key]
    for key, (home, element) in reversed(list(was.items())):
        if key in wanted or key not in now:
            continue
        place, found = now[key]
        if found.tag == "group" and found.find("primitive") is not None:
            added = " ".join(one.get("id") for one in found.iter("primitive"))
            say(found, "leaves the plan, but is kept for the resources that were added to it by hand: " + added)
            continue
        if found.attrib != element.attrib:
            say(element, "is removed, although it was changed by hand.")
        now[place][1].remove(found)
        del now[key]


def change(old, new, running):
    for name in sorted({*old.keys(), *new.keys()}):
        was, wanted, now = (one.get(name) for one in (old, new, running))
        # A list of addresses in another order would start again.
        if new.get("name") in ("ip", "addresses") and sorted(was.split()) == sorted(wanted.split()):
            wanted = was
        is_secret = (wanted or "").startswith("@secret:")
        if wanted == now or was == wanted and not is_secret:
            continue
        if now != was and not is_secret:
            say(new, "was changed by hand, and the plan overwrites that change.")
        if wanted is None:
            running.attrib.pop(name, None)
        else:
            running.set(name, wanted)


def tidy(parent, known, planned):
    """The schema refuses what names a resource that is gone, and what that leaves empty."""
    for one in list(parent):
        before = len(one)
        tidy(one, known, planned)
        names = [one.get(name) for name in REFERENCES] + [one.get("id") if one.tag.endswith("_ref") else None]
        is_empty = before and not len(one) and one.tag != "acl_role"
        if is_empty or not known.issuperset(names):
            if one.tag.startswith("rsc_") and one.get("id") not in planned and not one.get("id").startswith("kp-"):
                say(one, "was added by hand, and is removed because the resource that it refers to is gone.")
            parent.remove(one)


def members(configuration):
    """With all that makes one start again if it changes."""
    return {one.get("id"): (group.get("id"), *map(tree.tostring, one.findall("instance_attributes")))
            for group in configuration.iter("group") for one in group.findall("primitive")}


def sort_groups(configuration, order, last):
    """As the plan has them, then what somebody has added, and in the end those that are `last`."""
    for group in configuration.iter("group"):
        group[:] = sorted(group, key=lambda one: (
            one.tag != "primitive", one.get("id") in last, order.get(one.get("id"), len(order))))


def elements(configuration):
    return {(home, *sorted(element.items())) for home, element in index(configuration).values()}


def groups(configuration):
    return {one.get("id") for one in configuration.iter("group")}


def hold_back_harmless_parameters(old, new, live):
    """Takes them out of both plans for each VIP that keeps running, and returns the changes. A change by hand stays."""
    def find_vips(configuration):
        return {one.get("id"): one for one in configuration.findall(".//group/primitive") if one.get("type") in IPADDR2}

    def read_values(vip):
        return {pair.get("name"): pair.get("value") for pair in vip.findall("instance_attributes/nvpair")}

    changes = []
    earlier, planned, running = map(find_vips, (old, new, live))
    for name in sorted(earlier.keys() & planned.keys() & running.keys()):
        was, wanted, now = (read_values(vips[name]) for vips in (earlier, planned, running))
        # The monitor of an IPv6 VIP only logs an error for arp_count_refresh. For IPv4 it is an ordinary parameter.
        held_back = HARMLESS if ":" in wanted["ip"] else HARMLESS[:-1]
        changes += [(name, key, wanted.get(key, "")) for key in held_back if (key in now) != (key in wanted)
                    and (key in wanted or key in was or key == "arp_count_refresh" or now[key] == "iputils_arping")]
        for pairs in earlier[name].findall("instance_attributes") + planned[name].findall("instance_attributes"):
            pairs[:] = [pair for pair in pairs if pair.get("name") not in held_back]
    return changes


def find_start_dependencies(configuration):
    """Pairs of resources. Pacemaker restarts the second one whenever it starts the first one."""
    return {(one.get("first"), one.get("then")) for one in configuration.iter("rsc_order")
            if one.get("kind") != "Optional" and one.get("first-action", "start") == "start"}


def warn_of_restarts(configuration):
    """Every group is started in place when a resource is released."""
    for group in configuration.iter("group"):
        names = {one.get("id") for one in group.iter()}
        later = sorted({then for first, then in find_start_dependencies(configuration) if first in names} - names)
        if later and any(map(held, group)):
            say(group, "is started in place, which restarts the resources that are ordered after it: " + " ".join(later))


def print_held_back_changes(changes, configuration):
    """The whole group is started in place, because crm_resource erases the history of all its members."""
    words, started = [], []
    dependencies = {first for first, _ in find_start_dependencies(configuration)}
    for group in configuration.iter("group"):
        names = [one.get("id") for one in group.findall("primitive")]
        own = [change for change in changes if change[0] in names]
        if not own:
            continue
        # Without its wrapper, Filesystem refuses to start if something is mounted below the disk that it has mounted.
        has_disk = group.find("primitive[@type='Filesystem'][@provider='heartbeat']") is not None
        if has_disk or dependencies & {group.get("id"), *names}:
            commands = "; ".join("pcs resource update --force %s %s=%s" % change for change in own)
            say(group, "keeps the parameters of its VIPs, because other resources would restart. "
                "Run these commands when a restart of the group does no harm: " + commands)
        else:
            words += ["%s/%s=%s" % change for change in own]
            started.append(group.get("id"))
    if words:
        print("later", *words, ";", *started)


def main(live, first, following, *plans):
    cib = tree.parse(live)
    configuration, before = (one.getroot().find("configuration") for one in (cib, tree.parse(live)))
    new, *earlier = (tree.parse(file).getroot().find("configuration") for file in plans)
    old = min(earlier, key=lambda plan: len(elements(plan) ^ elements(before)))
    print("had", plans[1 + earlier.index(old)])
    names = renamed_groups(old, new)
    for one in old, configuration:
        rename(one, names)
    taken = groups(configuration) & groups(new) - groups(old)
    if taken:
        sys.exit("A group that was created by hand has the name of a VRRP instance: " + " ".join(taken))
    former, planned = members(configuration), homes(old)
    held_back = hold_back_harmless_parameters(old, new, configuration)
    merge(old, new, configuration)
    tidy(configuration, {None, *(one.get("id") for one in configuration.iter() if not one.tag.endswith("_ref"))},
         {one.get("id") for plan in (old, new) for one in plan.iter()})

    was, now, left = homes(before), homes(configuration), {one.get("id") for one in configuration.iter("primitive")}
    others = {one for address, (_, one) in was.items() if now.get(address, (None, one))[1] != one}
    others |= {one for one, _, _ in agents(before) - agents(configuration) if one in left}
    found = {one.get("id") for one in cib.iter("lrm_rsc_op")
             if (one.get("operation"), one.get("rc-code")) == ("monitor", "0")}
    released = [one for one in before.iter("primitive") if one.get("id") in others
                or one.get("id") + "_last_0" in found and planned.keys() & held(one)
                or one.get("id") not in left and (one.get("class") == "systemd" or one.get("type") == "notify")]
    units = {one.get("type") for one in released if one.get("class") == "systemd"}
    if released:
        warn_of_restarts(configuration)
    print("release", *(one.get("id") for one in released))
    print("units", *sorted(units - {one.get("type") for one in configuration.iter("primitive")}))
    place = {address: names.get(group, group) for address, (group, _) in was.items()}
    for address, (group, _) in sorted(now.items(), key=lambda one: place.get(one[0]) != one[1][0]):
        if address in place:
            print("group", group, address)

    order = {one.get("id"): place for place, one in enumerate(new.iter("primitive"))}
    starting = [name for name, parts in members(configuration).items() if former.get(name) != parts]
    for file, last in (first, starting), (following, ()):
        sort_groups(configuration, order, last)
        cib.write(file)
    print_held_back_changes(held_back, configuration)


signal.signal(signal.SIGINT, signal.SIG_DFL)  # Ctrl-C must not print a traceback.
main(*sys.argv[1:])
