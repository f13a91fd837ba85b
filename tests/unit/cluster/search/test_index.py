"""What the search finds for a query, and in which order."""

from collections.abc import Iterable, Iterator

import pytest

from nasclustergui.cluster.search import sources
from nasclustergui.cluster.search.index import MAX_RESULTS, SearchIndex
from nasclustergui.cluster.search.sources import index_source, node_items
from nasclustergui.core.errors import Cancelled, ServiceDown
from nasclustergui.core.job import Job
from nasclustergui.core.pacing import Pacer
from nasclustergui.core.search import SearchItem, SearchKind, SearchSource
from tests.support import cluster_scenes

ACTION = SearchKind.ACTION
ITEMS = [
    SearchItem("Übersicht", "page:overview", SearchKind.PAGE, keywords="overview"),
    SearchItem("Timeline", "page:timeline", SearchKind.PAGE),
    *(SearchItem(name, f"open:{name}", keywords="node") for name in ("node30", "node3", "node13")),
    *(
        SearchItem("Neu starten…", f"reboot:{name}", ACTION, parent_name=name, keywords="reboot")
        for name in ("node30", "node3", "node13")
    ),
    *(SearchItem(name, f"open:{name}", category="Volume") for name in ("vm-images", "projects", "data")),
    SearchItem("Delete…", "delete:data", ACTION, parent_name="data", destructive=True),
    SearchItem("Stop rebalance…", "stop-rebalance:data", ACTION, parent_name="data"),
    SearchItem("Stop…", "stop:data", ACTION, parent_name="data", unavailable_reason="data is already stopped."),
    SearchItem("Defragment…", "defragment:data", ACTION, parent_name="data"),
    SearchItem("Snapshots", "snapshots", SearchKind.PAGE),
    SearchItem("performance.cache-size", "option:data", SearchKind.SETTING, parent_name="data"),
    SearchItem("/proj/data", "key:proj", SearchKind.SETTING),
    SearchItem("/config/timezone", "key:timezone", SearchKind.SETTING),
    SearchItem("/config/Straße", "key:street", SearchKind.SETTING),
]


def pacer() -> Pacer:
    return Pacer(Job("search"))


def index_of(items: Iterable[SearchItem]) -> SearchIndex:
    index = SearchIndex()
    index.add(items, pacer())
    return index


def found(index: SearchIndex, text: str, recent: tuple[str, ...] = ()) -> list[str]:
    return [item.action_id for item in index.search(text, pacer(), recent).items]


def keys(count: int) -> Iterator[SearchItem]:
    return (SearchItem(f"/keys/{number}", f"key:{number}", SearchKind.SETTING) for number in range(count))


@pytest.mark.parametrize(
    ("text", "best"),
    [
        ("node3", "open:node3"),
        ("NODE3", "open:node3"),
        ("reboot node3", "reboot:node3"),
        ("node3 reb", "reboot:node3"),
        ("neu starten node13", "reboot:node13"),
        ("rebot ndoe3", "reboot:node3"),
        ("ubersicht", "page:overview"),
        ("uebersicht", "page:overview"),
        ("overview", "page:overview"),
        ("strasse", "key:street"),
        ("snpas", "snapshots"),
        ("vm-im", "open:vm-images"),
        ("volume vm", "open:vm-images"),
        ("proj", "open:projects"),
        ("ject", "open:projects"),
        ("data", "open:data"),
        ("stop data", "stop:data"),
        ("de data", "defragment:data"),
        ("delete data", "delete:data"),
        ("cachesize data", "option:data"),
        ("timezone", "key:timezone"),
        ("/config/timez", "key:timezone"),
    ],
)
def test_best_match_comes_first(text: str, best: str) -> None:
    assert found(index_of(ITEMS), text)[0] == best


@pytest.mark.parametrize("text", ["reboot node9", "reboot data", "xyzzy", "(.*[ a{2,", "x" * 100_000])
def test_every_word_must_match_and_numbers_are_never_corrected(text: str) -> None:
    assert found(index_of(ITEMS), text) == []


def test_word_that_exists_is_not_corrected() -> None:
    assert found(index_of(ITEMS), "timezone") == ["key:timezone"]


def test_names_with_separators_of_the_index_do_not_confuse_it() -> None:
    odd = [SearchItem("a\nb|c", "first"), SearchItem("lat\udce9n", "second"), SearchItem("last", "third")]
    assert [found(index_of(odd), text) for text in ("b c", "lat", "last")] == [["first"], ["second"], ["third"]]


@pytest.mark.parametrize("text", ["", " ", "/"])
def test_empty_query_offers_recent_items_and_then_the_first_ones(text: str) -> None:
    suggested = found(index_of(ITEMS), text, recent=("open:data", "open:deleted"))
    assert suggested[:3] == ["open:data", "page:overview", "page:timeline"]
    assert suggested.count("open:data") == 1


def test_best_of_many_matches_is_found_wherever_it_is() -> None:
    index = index_of([*keys(1000), SearchItem("/keys", "folder", SearchKind.SETTING)])
    results = index.search("keys", pacer())
    assert (results.items[0].action_id, len(results.items), results.total) == ("folder", MAX_RESULTS, 1001)


def test_cancelled_search_stops() -> None:
    index = index_of(keys(5000))
    job = Job("search")
    job.cancel()
    with pytest.raises(Cancelled):
        index.search("keys", Pacer(job))


@pytest.mark.parametrize(("count", "warning"), [(10, ""), (11, "etcd keys: only the first 10 are searched.")])
def test_source_is_cut_at_the_limit(monkeypatch: pytest.MonkeyPatch, count: int, warning: str) -> None:
    monkeypatch.setattr(sources, "MAX_ITEMS_PER_SOURCE", 10)
    index = SearchIndex()
    assert index_source(index, SearchSource("etcd keys", lambda _job: keys(count)), Job("search")) == warning
    assert len(found(index, "keys")) == 10


def test_failing_source_keeps_what_it_has_loaded() -> None:
    def load(_job: Job) -> Iterator[SearchItem]:
        yield from keys(3)
        raise ServiceDown("etcd has no leader")

    index = SearchIndex()
    warning = index_source(index, SearchSource("etcd keys", load), Job("search"))
    assert warning == "etcd keys could not be searched completely: etcd has no leader"
    assert len(found(index, "keys")) == 3


def test_nodes_are_found_by_address_and_their_actions_say_why_they_are_unavailable() -> None:
    state = cluster_scenes.cluster()
    index = index_of(node_items(state))
    node = state.nodes.nodes[1]
    assert found(index, node.host)[0] == f"node.open:{node.name}"
    assert found(index, f"shell {node.name}")[0] == f"terminal.open:{node.name}"
    undrain = index.search(f"undrain {node.name}", pacer()).items[0]
    assert undrain.unavailable_reason == f"{node.name} is not being drained."


def test_everyday_words_find_the_upgrade_of_packages() -> None:
    actions = found(index_of(node_items(cluster_scenes.cluster())), "install updates")
    assert {action.partition(":")[0] for action in actions} == {"node.upgrade", "node.maintain"}
