"""Unit tests of templates/agents/watcher.py. watcher-units.real.test.ts runs them."""

import hashlib
import os
import tempfile
import unittest
from unittest import mock

import watcher

STATUS = """<pacemaker-result><cluster_options maintenance-mode="%s"/>
<node name="lb1" online="true" maintenance="false"/><node name="lb2" online="false" maintenance="false"/>
<group id="web">
<resource id="here" resource_agent="ocf:kp2pcm:vip" managed="true"><node name="lb1"/></resource>
<resource id="way" resource_agent="ocf:kp2pcm:ip-route" managed="true"/>
<resource id="other-way" resource_agent="ocf::kp2pcm:ip-route" managed="true"/>
</group>
<resource id="there" resource_agent="ocf::kp2pcm:addresses" managed="true"><node name="lb2"/></resource>
<resource id="unmanaged" resource_agent="ocf:kp2pcm:vip" managed="false"/>
<resource id="foreign" resource_agent="ocf:heartbeat:IPaddr2" managed="true"/>
</pacemaker-result>"""


class StateFiles(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory(prefix="kp2pcm-[x]-")
        self.addCleanup(folder.cleanup)
        self.folder = folder.name

    def write(self, name: str, text: str) -> None:
        with open(os.path.join(self.folder, name), "w") as file:
            file.write(text)

    def test_only_links_are_read_from_the_checks(self) -> None:
        self.write("track-interface-eth0.state", "kp_interface_eth0 interface eth0 0 0 \n")
        self.write("track-check-web.state", "kp_check_web command - 0 0 \n")
        self.write("track-old.state", "good 0\n")
        self.assertEqual([link[:3] for link in watcher.read_links(self.folder)],
                         [("interface-eth0", "kp_interface_eth0", "eth0")])

    def test_vips_lose_their_labels_and_get_the_checksum_of_their_state(self) -> None:
        text = "192.0.2.10/24%eth0:web 2001:db8::1/64%eth1\nOCF_RESOURCE_INSTANCE=ip-web\nAGENT=/a=b\n"
        self.write("vip-ip-web.state", text)
        self.write("rule-way.state", "anything\n")
        (resource, vips), = watcher.read_vips(self.folder).items()
        self.assertEqual((resource, vips.addresses), ("ip-web", {"192.0.2.10/24%eth0", "2001:db8::1/64%eth1"}))
        self.assertEqual(vips.environment["AGENT"], "/a=b")
        self.assertEqual(vips.environment["STATE_CHECKSUM"], hashlib.sha256(text.encode()).hexdigest())


class Results(unittest.TestCase):
    def test_a_reported_result_needs_no_further_check(self) -> None:
        self.assertIsNone(watcher.find_recheck_delay("0 - 0 - 0 - 100\n"))

    def test_a_waiting_change_is_checked_soon(self) -> None:
        self.assertEqual(watcher.find_recheck_delay("1 - 0 300 1 - 100\n"), watcher.PAUSE_S)

    def test_a_result_that_pacemaker_lacks_is_checked_each_second(self) -> None:
        for result in "", "1 - 0 - 0 - 100\n", "0 - 0 - 0 %d 100\n" % os.getpid():
            self.assertEqual(watcher.find_recheck_delay(result), 1.0, result)


class Outputs(unittest.TestCase):
    def test_an_address_with_a_peer_has_the_prefix_length_of_the_peer(self) -> None:
        output = "2: eth0 inet 192.0.2.1/24 scope global eth0\n3: tun0 inet 10.0.0.1 peer 10.0.0.2/30 scope global tun0\n"
        self.assertEqual(watcher.parse_addresses(output), {"192.0.2.1/24%eth0", "10.0.0.1/30%tun0"})

    def test_a_cluster_is_left_alone_in_maintenance_mode_offline_and_without_an_answer(self) -> None:
        for output, node in (STATUS % "true", "lb1"), (STATUS % "false", "lb2"), ("", "lb1"):
            self.assertIsNone(watcher.parse_managed_cluster(output, node))

    def test_only_managed_resources_of_our_agents_count(self) -> None:
        cluster = watcher.parse_managed_cluster(STATUS % "false", "lb1")
        assert cluster is not None
        self.assertEqual(watcher.find_vip_resources(cluster, "lb1"), {"here": True, "there": False})
        self.assertEqual(watcher.find_routes(cluster, "here"), ["way", "other-way"])
        self.assertEqual(watcher.find_routes(cluster, "there"), [])


class Unit(unittest.TestCase):
    def test_systemd_runs_the_watcher_as_a_unit_that_it_restarts(self) -> None:
        with mock.patch.object(watcher, "run_command", return_value="") as run_command:
            self.assertTrue(watcher.start_unit(["python3", "watcher.py"], "lb1"))
        command = run_command.call_args[0]
        self.assertEqual((command[0], command[-2:]), ("systemd-run", ("python3", "watcher.py")))
        self.assertLessEqual({"kp2pcm-watcher.service", "--property=Restart=on-failure", "--setenv=KP_NODE=lb1"}, set(command))
