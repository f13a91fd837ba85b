"""Tune a share and its volume for a workload."""
