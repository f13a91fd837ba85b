"""The actions of the Consul page that lead to plans."""

from __future__ import annotations

from nasclustergui.ui.tables.action_table import RowAction


def service_actions() -> list[RowAction]:
    return []


def node_actions() -> list[RowAction]:
    return []


def server_actions() -> list[RowAction]:
    return []


def session_actions() -> list[RowAction]:
    return []


def cluster_actions() -> list[RowAction]:
    return []
