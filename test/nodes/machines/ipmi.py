"""ipmi.py NUMBER: the IPMI controller of a virtual machine. It listens on 192.0.2.10NUMBER, and runs power.sh."""
import subprocess
import sys
from pathlib import Path

from pyghmi.ipmi.bmc import Bmc  # type: ignore


def switch(action: str) -> int:
    return subprocess.call([Path(__file__).with_name("power.sh"), action, sys.argv[1]])


class Controller(Bmc):  # type: ignore
    def get_power_state(self) -> str:
        return "off" if switch("status") else "on"

    def power_off(self) -> None:
        switch("off")

    def power_on(self) -> None:
        switch("on")


Controller({"cluster": "ipmi-secret"}, address="::ffff:192.0.2.10" + sys.argv[1]).listen()
