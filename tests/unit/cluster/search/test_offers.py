"""The words that people use find what a cluster with only GlusterFS lacks, and what that needs first."""

from collections.abc import Iterator
from dataclasses import replace

import pytest

from nasclustergui.cluster.add_service.offers import OFFERS, OFFERS_BY_ID, missing_offers, missing_prerequisites
from nasclustergui.cluster.add_service.search import START_SETUP_ACTION, page_keywords
from nasclustergui.cluster.search.index import SearchIndex
from nasclustergui.cluster.search.sources import index_source, sources_from_state
from nasclustergui.core.i18n import set_language
from nasclustergui.core.job import Job
from nasclustergui.core.pacing import Pacer
from nasclustergui.core.profile import ConsulProfile, Profile, ServiceProfile
from nasclustergui.registry import registry_entries
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.backup.model import BackupState
from nasclustergui.subsystems.monitoring.model import MonitoringState
from tests.support import cluster_scenes, storage_scenes

PROFILE = Profile("lab", cluster_scenes.PROFILE.nodes)
READINGS = {"gluster": storage_scenes.pool(), "backup": BackupState(), "monitoring": MonitoringState()}
GLUSTER_ONLY = ClusterState(PROFILE, states_by_subsystem=READINGS)
ENGLISH_QUERIES = {
    "smb": (
        *("smb", "samba", "cifs", "windows share", "time machine", "file server", "set up samba"),
        *("windows client", "mac client", "windows access", "mount windows"),
    ),
    "nfs": ("nfs",),
    "domain": ("active directory", "windows domain"),
    "backup": ("backup", "restic"),
    "ceph": ("ceph",),
    "cephfs": ("cephfs",),
    "s3": ("s3", "object storage", "buckets"),
    "balancer": ("load balancer", "haproxy"),
    "k3s": ("kubernetes", "k8s", "k3s"),
    "prometheus": ("monitoring", "prometheus"),
    "loki": ("central logs", "syslog"),
}
GERMAN_QUERIES = {
    "smb": ("Windows-Freigabe", "Netzlaufwerk"),
    "domain": ("Domäne",),
    "backup": ("Sicherungskopie",),
    "s3": ("Objektspeicher",),
    "balancer": ("Lastverteilung",),
    "prometheus": ("Überwachung",),
    "loki": ("Protokolle",),
}


@pytest.fixture(params=["en", "de"])
def language(request: pytest.FixtureRequest) -> Iterator[str]:
    set_language(request.param)
    yield request.param
    set_language("en")


def test_everyday_words_find_the_setup_among_the_first_results(language: str) -> None:
    index = SearchIndex()
    job = Job("search")
    assert not any(index_source(index, source, job) for source in sources_from_state(GLUSTER_ONLY))
    wanted = [*ENGLISH_QUERIES.items(), *(GERMAN_QUERIES.items() if language == "de" else ())]
    not_found = [
        query
        for offer, queries in wanted
        for query in queries
        if f"{START_SETUP_ACTION}:{offer}" not in [item.action_id for item in index.search(query, Pacer(job)).items[:3]]
    ]
    assert not_found == []


def prerequisite_ids(offer: str, state: ClusterState) -> list[str]:
    return [prerequisite.id for prerequisite in missing_prerequisites(OFFERS_BY_ID[offer], state)]


def test_prerequisites_are_listed_in_the_order_of_their_setup() -> None:
    no_volumes = replace(GLUSTER_ONLY, states_by_subsystem={"gluster": replace(storage_scenes.pool(), volumes=())})
    assert prerequisite_ids("nfs", no_volumes) == ["volume", "smb"]
    assert prerequisite_ids("nfs", GLUSTER_ONLY) == ["smb"]
    assert prerequisite_ids("s3", GLUSTER_ONLY) == ["ceph", "osds"]
    assert prerequisite_ids("scaling", GLUSTER_ONLY) == ["etcd"]
    with_consul = replace(GLUSTER_ONLY, profile=replace(PROFILE, consul=ConsulProfile(("node1",))))
    assert prerequisite_ids("scaling", with_consul) == []


def test_service_that_has_not_been_read_is_not_called_missing() -> None:
    unread = replace(GLUSTER_ONLY, profile=replace(PROFILE, share=ServiceProfile(("node1",))))
    assert not {"smb", "nfs", "domain"} & {offer.id for offer in missing_offers(unread)}


def test_words_of_a_service_that_is_set_up_find_its_page() -> None:
    assert page_keywords("k3s", GLUSTER_ONLY) == ""
    assert "helm" in page_keywords("k3s", replace(GLUSTER_ONLY, profile=replace(PROFILE, k3s=ServiceProfile(("a",)))))


def test_every_service_with_a_page_is_offered() -> None:
    with_page = {entry.subsystem_id for entry in registry_entries() if entry.package and entry.has_page}
    assert with_page <= {offer.subsystem_id for offer in OFFERS}
