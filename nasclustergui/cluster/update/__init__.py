"""Bring a cluster up to date with this release. See docs/design/desired-state.md."""
