"""The flags of `Subsystem` follow from its hooks."""

import pytest

from nasclustergui.registry import subsystems


@pytest.mark.parametrize(
    ("flag", "expected"),
    [
        (
            "has_state",
            {
                "consul",
                "gluster",
                "balancer",
                "docker",
                "etcd",
                "monitoring",
                "scaling",
                "backup",
                "ceph",
                "drbd",
                "k3s",
                "share",
            },
        ),
        ("has_impact", {"consul", "gluster", "balancer", "docker", "etcd", "ceph", "drbd", "k3s", "share"}),
        (
            "has_lifecycle_steps",
            {"consul", "balancer", "docker", "monitoring", "scaling", "ceph", "drbd", "k3s", "share"},
        ),
        ("has_drains", {"consul", "etcd"}),
        ("has_cluster_lock", {"consul", "etcd"}),
        ("has_connection_test", {"etcd"}),
    ],
)
def test_flags_follow_from_overridden_hooks(flag: str, expected: set[str]) -> None:
    assert {subsystem.id for subsystem in subsystems() if getattr(subsystem, flag)} == expected
