"""A running scene: ask its clients and the application, apply and undo faults, and reboot nodes."""

import json
import os
import shutil
import time
from collections.abc import Collection, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any
from unittest.mock import patch

from tests.faults.clients import SCRIPTS, Client, ClientFailure
from tests.faults.inventory import Inventory
from tests.faults.kinds import Fault
from tests.faults.results import HEALTHY, Mode
from tests.faults.scenes import SETUP_SECONDS, Scene
from tests.lab.cluster import Lab
from tests.lab.consul_settings import MANAGEMENT_TOKEN
from tests.lab.netns import on_hub
from tests.lab.paths import LabError, node_name
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM

COMMAND_SECONDS = 180
SHUTDOWN_SECONDS = 30
NO_ANSWER = "no answer"


@contextmanager
def running_stage(scene_type: type[Scene], modes: Sequence[Mode], lab_name: str) -> Iterator[Stage]:
    """Build the scene in a new lab, with the application's data inside the lab's directory."""
    with Lab.up(name=lab_name, shell="/bin/sh", **scene_type.lab_options) as lab:
        home = lab.paths.root / "home"
        environment = {f"XDG_{folder}_HOME": str(home / folder.lower()) for folder in ("CONFIG", "DATA", "STATE")}
        environment |= {
            "LANGUAGE": "en",
            "PYTHON_KEYRING_BACKEND": "keyring.backends.null.Keyring",
            "NASCLUSTERGUI_CONSUL_TOKEN": MANAGEMENT_TOKEN,
        }
        with patch.dict(os.environ, environment):
            stage = Stage(scene_type(lab), modes)
            stage.set_up()
            yield stage


class Stage:
    """A scene with one profile for each mode, so that the same fault is judged with and without round trips."""

    def __init__(self, scene: Scene, modes: Sequence[Mode]) -> None:
        self.scene = scene
        self.lab = scene.lab
        self.modes = modes
        self.initial_alarm = ""

    def _profile(self, mode: Mode) -> Path:
        return self.lab.paths.root / "round-trips.toml" if mode is Mode.ROUND_TRIPS else self.lab.profile_path

    def set_up(self) -> None:
        self.scene.set_up()
        if failures := self.wait_for_clients(SETUP_SECONDS / 5):
            raise LabError(f"the clients fail in a new lab: {failures}")
        if Mode.ROUND_TRIPS in self.modes:
            profile = shutil.copy(self.lab.profile_path, self._profile(Mode.ROUND_TRIPS))
            self.lab.hub(*PROGRAM, "--cluster", str(profile), "probe", "setup", "--yes", timeout=SETUP_SECONDS)
        self.initial_alarm = self.wait_for_recovery()
        self.scene.save()

    def inventories(self) -> dict[int, Inventory]:
        with ThreadPoolExecutor() as pool:
            return dict(zip(self.scene.nodes, pool.map(self.scene.inventory, self.scene.nodes), strict=True))

    def ask_clients(self, ignored: Collection[str] = ()) -> dict[str, str]:
        """Run all clients at once, and return the error of each one that fails."""

        def error_of(client: Client) -> str:
            try:
                with on_hub(self.lab.name):
                    client()
            except ClientFailure as failure:
                return str(failure)
            return ""

        clients = {name: client for name, client in self.scene.clients().items() if name not in ignored}
        with ThreadPoolExecutor(len(clients) + 1) as pool:
            errors = zip(clients, pool.map(error_of, clients.values()), strict=True)
            return {name: error for name, error in errors if error}

    def wait_for_clients(self, seconds: float, ignored: Collection[str] = ()) -> dict[str, str]:
        """Wait until all clients work. Return the failures of an attempt that began after the time was up."""
        deadline = time.monotonic() + seconds
        while True:
            is_last_attempt = time.monotonic() > deadline
            failures = self.ask_clients(ignored)
            if not failures or is_last_attempt:
                return failures
            time.sleep(2)

    def status(self, mode: Mode) -> dict[str, Any]:
        """Return the output of `status --json`. A crash or a timeout has the verdict NO_ANSWER."""
        try:
            return self._ask_application(mode, "status")
        except LabError as error:
            return {"verdict": NO_ANSWER, "verdict_text": str(error), "problems": []}

    def may_reboot(self, mode: Mode, n: int) -> str:
        try:
            return self._ask_application(mode, "node", "may-reboot", node_name(n)).get("answer", NO_ANSWER)
        except LabError:
            return NO_ANSWER

    def _ask_application(self, mode: Mode, *words: str) -> dict[str, Any]:
        argv = (*PROGRAM, "--cluster", str(self._profile(mode)), *words, "--json")
        result = self.lab.hub(*argv, check=False, timeout=COMMAND_SECONDS)
        with suppress(ValueError):
            if "error" not in (data := json.loads(result.stdout)):
                return data
        raise LabError((result.stdout + result.stderr)[-500:])

    def wait_for_recovery(self) -> str:
        """Wait until the clients work and the status is Healthy. Return what is still wrong on timeout."""
        deadline = time.monotonic() + self.scene.recovery_seconds
        while True:
            if failures := self.wait_for_clients(deadline - time.monotonic()):
                return f"clients fail: {failures}"
            status = self.status(self.modes[0])
            if status["verdict"] == HEALTHY:
                return ""
            if time.monotonic() > deadline:
                return f"{status['verdict']}: {status['verdict_text']}"
            time.sleep(3)

    def wait_for_aftermath(self) -> None:
        """Wait until the service has reported, and recovered from, the late effects of the previous fault."""
        if self.scene.aftermath_seconds:
            time.sleep(self.scene.aftermath_seconds)
            self.wait_for_recovery()

    def apply(self, fault: Fault) -> None:
        for n, action in fault.actions.items():
            self._inject(n, "apply", *action)

    def undo(self, fault: Fault, nodes: Collection[int]) -> None:
        """Undo the fault on these nodes, as far as possible. The wait for recovery shows whether that was enough."""
        for n in fault.actions.keys() & nodes:
            with suppress(LabError):
                self._inject(n, "undo", *fault.actions[n])

    def revive(self, inventories: Mapping[int, Inventory]) -> None:
        """Restart the daemons that ran before the fault and are gone."""
        for n, inventory in inventories.items():
            daemons = [(program, daemon.unit) for program, daemon in inventory.daemons.items() if daemon.unit]
            if daemons:
                self._inject(n, "apply", "revive", *(word for daemon in daemons for word in daemon))
        self.scene.clean_up()

    def _inject(self, n: int, *arguments: str) -> None:
        self.lab.exec(n, "sh", "-c", (SCRIPTS / "inject.sh").read_text(), "inject", *arguments, timeout=COMMAND_SECONDS)

    def reboot(self, n: int, ignored_clients: Collection[str]) -> dict[str, str]:
        """Shut the node down and boot it. Return the clients that fail while it is down or after it is back."""
        self.lab.exec(n, "systemctl", "poweroff", "--no-block", check=False)
        wait_until(lambda: n not in self.scene.running_nodes(), SHUTDOWN_SECONDS, pause=0.3)
        self.lab.poweroff(n)
        while_down = self.wait_for_clients(self.scene.failover_seconds, ignored_clients)
        self.lab.poweron(n, wait=False)
        time.sleep(self.scene.rejoin_seconds)
        afterwards = self.wait_for_clients(self.scene.failover_seconds, ignored_clients)
        return {
            f"{client}, {phase}": error
            for phase, failures in (("node down", while_down), ("node back", afterwards))
            for client, error in failures.items()
        }
