"""Why an object is not gone yet."""

from unittest.mock import Mock

from nasclustergui.core.job import Job
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.subsystems.k3s.deletion import driver


def test_stuck_namespace_names_its_obstacle(monkeypatch):
    conditions = [{"status": "True", "message": "Discovery failed."}, {"status": "False", "message": "All removed."}]
    namespace = {"metadata": {"uid": "1"}, "status": {"conditions": conditions}}
    monkeypatch.setattr(driver, "get_if_exists", Mock(return_value=namespace))
    condition = Postcondition("gone", "deleted", {"object": "Namespace//old", "uid": "1"})
    assert (
        driver.verify_deleted(Mock(), condition, Job("verify")) == "The object is still terminating. Discovery failed."
    )
