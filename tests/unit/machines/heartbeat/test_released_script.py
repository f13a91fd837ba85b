"""A reworded comment does not make installed heartbeats outdated."""

from hashlib import sha256

from nasclustergui.machines.heartbeat import files


def test_released_script_is_up_to_date() -> None:
    released = files.script_text().replace("a password. They are", "a password: they are")
    unit = files.digests()[1]
    assert files.are_up_to_date((sha256(released.encode()).hexdigest(), unit))
    assert not files.are_up_to_date((sha256(b"edited").hexdigest(), unit))
