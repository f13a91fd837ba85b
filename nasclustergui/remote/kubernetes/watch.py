"""List a collection of Kubernetes objects once, then keep it current with a watch."""

import threading
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from http import HTTPStatus
from typing import Any

from nasclustergui.core.errors import Cancelled, ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.threads import wake_on_cancel
from nasclustergui.remote.kubernetes.client import (
    JSON_MEDIA_TYPE,
    ApiError,
    KubernetesClient,
    parse_json,
    unexpected_response_error,
)

ApiObject = Mapping[str, Any]
NamespacedName = tuple[str, str]

PAGE_SIZE = 500
WATCH_SECONDS = 300  # The server ends a watch after this time, which shows that the connection is still alive.
WATCH_GRACE_SECONDS = 30
RESUME_DELAY = 0.5  # Keeps a server that ends every watch at once from causing a busy loop.
TABLE = "application/json;as=Table;g=meta.k8s.io;v=v1"


@contextmanager
def parsing_response() -> Iterator[None]:
    """Turn the errors that a malformed object causes into UnexpectedOutput."""
    try:
        yield
    except (LookupError, TypeError, ValueError, AttributeError, OverflowError) as error:
        raise unexpected_response_error(error) from error


@dataclass(frozen=True)
class ApiCollection[T]:
    """All objects of one kind.

    Attributes:
        as_table: Whether to request only each object's "metadata" and the "cells" that kubectl would print.
    """

    path: str
    parse: Callable[[ApiObject], T]
    as_table: bool = False

    @property
    def accept(self) -> str:
        return TABLE if self.as_table else JSON_MEDIA_TYPE

    def read(self, client: KubernetesClient, job: Job) -> tuple[T, ...]:
        """Return the objects, sorted by namespace and name."""
        objects, _version = self.list_objects(client, job)
        return _in_order(objects)

    def list_objects(self, client: KubernetesClient, job: Job) -> tuple[dict[NamespacedName, T], str]:
        """Return the objects and the resource version from which a watch continues."""
        objects: dict[NamespacedName, T] = {}
        query: dict[str, object] = {"limit": PAGE_SIZE}
        with parsing_response():
            while True:
                page = client.get(self.path, job, query, accept=self.accept)
                items = _table_rows(page) if self.as_table else page["items"] or ()
                objects |= {_namespaced_name(item): self.parse(item) for item in items}
                if not page["metadata"].get("continue"):
                    return objects, page["metadata"]["resourceVersion"]
                query["continue"] = page["metadata"]["continue"]


class CollectionWatch[T]:
    """A copy of a collection that a thread keeps current, until `stop` is called or an error ends it.

    The thread also does the listing, so that a reading that times out does not discard a long download.
    """

    def __init__(self, collection: ApiCollection[T], client: KubernetesClient) -> None:
        self.client = client
        self._collection = collection
        self._job = Job("watch", unlisted=True)
        self._changed = threading.Condition()
        self._objects: dict[NamespacedName, T] = {}
        self._snapshot: tuple[T, ...] | None = None
        self._version = ""  # Empty until the objects have been listed, and again when the watch has expired.
        self._error: Exception | None = None
        threading.Thread(target=self._run, name=f"watch {collection.path}", daemon=True).start()

    @property
    def has_ended(self) -> bool:
        return self._error is not None

    def stop(self) -> None:
        self._job.cancel()

    def snapshot(self, job: Job) -> tuple[T, ...]:
        """Wait for the list and return the sorted objects, as the same tuple while nothing changes.

        Raises the error that has ended the watch, or Cancelled.
        """
        with wake_on_cancel(job, self._wake), self._changed:
            self._changed.wait_for(lambda: self._version or self.has_ended or job.cancelled)
            job.raise_if_cancelled()
            if self._error is not None:
                raise self._error
            if self._snapshot is None:
                self._snapshot = _in_order(self._objects)
            return self._snapshot

    def _wake(self) -> None:
        with self._changed:
            self._changed.notify_all()

    def _run(self) -> None:
        try:
            while True:
                if not self._version:
                    self._list()
                self._watch()
                self._job.sleep(RESUME_DELAY)
        except Cancelled:  # A reader that is still waiting has not been cancelled itself.
            self._error = ServiceDown(_("The watch on {node} was stopped.").format(node=self.client.name))
        except Exception as error:
            self._error = error
        self._wake()

    def _list(self) -> None:
        objects, version = self._collection.list_objects(self.client, self._job)
        with self._changed:
            self._objects = objects
            self._version = version
            self._snapshot = None
            self._changed.notify_all()

    def _watch(self) -> None:
        query = {
            "watch": "true",
            "resourceVersion": self._version,
            "allowWatchBookmarks": "true",
            "timeoutSeconds": WATCH_SECONDS,
        }
        try:
            self.client.stream_lines(
                self._collection.path,
                self._job,
                self._apply_events,
                query=query,
                accept=self._collection.accept,
                idle_seconds=WATCH_SECONDS + WATCH_GRACE_SECONDS,
            )
        except ApiError as error:
            if error.status != HTTPStatus.GONE:
                raise
            self._version = ""

    def _apply_events(self, lines: list[bytes]) -> None:
        with self._changed, parsing_response():
            for line in lines:
                event = parse_json(line)
                self._apply_event(event["type"], event["object"])

    def _apply_event(self, event_type: str, body: ApiObject) -> None:
        if event_type == "ERROR":  # Also how an expired version is reported, after the HTTP status 200.
            raise ApiError(self.client.name, f"GET {self._collection.path}", body["code"], body.get("message", ""))
        self._version = body["metadata"].get("resourceVersion") or self._version
        if event_type == "BOOKMARK":
            return
        for item in _table_rows(body) if self._collection.as_table else [body]:
            name = _namespaced_name(item)
            if event_type == "DELETED":
                self._objects.pop(name, None)
                self._snapshot = None
            elif (parsed := self._collection.parse(item)) != self._objects.get(name):
                self._objects[name] = parsed
                self._snapshot = None


def _table_rows(table: ApiObject) -> list[ApiObject]:
    return [{"metadata": row["object"]["metadata"], "cells": row["cells"]} for row in table["rows"] or ()]


def _namespaced_name(item: ApiObject) -> NamespacedName:
    return item["metadata"].get("namespace", ""), item["metadata"]["name"]


def _in_order[T](objects: Mapping[NamespacedName, T]) -> tuple[T, ...]:
    return tuple(objects[name] for name in sorted(objects))
