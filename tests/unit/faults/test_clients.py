"""The judges of the fault campaign."""

import subprocess
import sys
import threading
from pathlib import Path

import pytest

from tests.faults import clients
from tests.faults.clients import ClientFailure, run_client, use_any_server


def test_clients_share_no_code_with_the_application() -> None:
    modules = ["clients", "scenes", *(f"scripts.{script.stem}" for script in clients.SCRIPTS.glob("*.py"))]
    imports = "; ".join(f"import tests.faults.{module}" for module in modules)
    loaded = subprocess.check_output([sys.executable, "-c", f"{imports}; import sys; print(*sys.modules)"], text=True)
    assert not [name for name in loaded.split() if name.startswith(("nasclustergui", "resources", "probe_"))]
    for file in (Path(clients.__file__), *clients.SCRIPTS.glob("*_round_trip.*")):
        assert "nasclustergui" not in file.read_text()


def test_failure_carries_the_output() -> None:
    assert run_client("cat", text="served") == "served"
    with pytest.raises(ClientFailure, match="refused"):
        run_client("sh", "-c", "echo refused >&2; exit 1")


def test_client_that_hangs_has_failed(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(clients, "PATIENCE_SECONDS", 0.05)
    with pytest.raises(ClientFailure, match="no response"):
        run_client("sleep", "600")


def test_one_working_server_is_enough(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(clients, "NEXT_SERVER_SECONDS", 0.01)
    test_ended = threading.Event()

    def client(server: str) -> None:
        if server == "hung":
            test_ended.wait()
        if server != "working":
            raise ClientFailure(server)

    use_any_server(client, ["hung", "dead", "working"])
    test_ended.set()
    with pytest.raises(ClientFailure):
        use_any_server(client, ["hung", "dead"])
