"""Runs the probes of one cluster. See docs/design/probes.md."""
