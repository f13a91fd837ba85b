"""The mounted file systems of a machine."""

from nasclustergui.machines.details.parse import parse_mounted


def test_roots_of_containers_are_not_listed_as_file_systems() -> None:
    lines = (f"overlay overlay 100 40 60 10 4 {mount}" for mount in ("/", "/var/lib/docker/overlay2/9ed5/merged"))
    output = "\n".join(("Filesystem Type Size Used Avail Inodes IUsed Mounted on", *lines))
    assert [item.mount for item in parse_mounted(output, "")] == ["/"]
