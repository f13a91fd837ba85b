"""`pyproject.toml` is complete by itself, because `pipx install` ignores the lock file."""

import sys
import tomllib
from importlib import metadata

import grimp
import pytest
from packaging.requirements import Requirement

from tests.support.source import PACKAGE

PROJECT = tomllib.loads((PACKAGE.parent / "pyproject.toml").read_text("utf-8"))["project"]
DECLARED = {requirement.name: requirement.specifier for requirement in map(Requirement, PROJECT["dependencies"])}
DISTRIBUTION_BY_MODULE = {
    "PySide6": "PySide6-Essentials",
    "etcd3": "cslab-etcd3",
    "google": "protobuf",
    "grpc": "grpcio",
    "shibokensupport": "shiboken6",
    "yaml": "pyyaml",
}


@pytest.mark.extended
def test_declared_libraries_are_the_imported_ones() -> None:
    graph = grimp.build_graph("nasclustergui", include_external_packages=True, cache_dir=None)
    own = {"nasclustergui", "nascluster_node"}  # The nodes' library is imported only for its types.
    imported = {module.partition(".")[0] for module in graph.modules} - sys.stdlib_module_names - own
    assert {DISTRIBUTION_BY_MODULE.get(module, module) for module in imported} == set(DECLARED)


@pytest.mark.parametrize("library", ["docker", "grpcio", "paramiko", "shiboken6"])
def test_library_whose_private_names_are_used_has_an_upper_bound(library: str) -> None:
    assert any(bound.operator == "<" for bound in DECLARED[library])


def test_installed_versions_are_within_the_bounds() -> None:
    assert [name for name, bounds in DECLARED.items() if metadata.version(name) not in bounds] == []
