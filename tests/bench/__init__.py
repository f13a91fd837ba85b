"""Benchmarks. Each figure is measured against its baseline in the same run, and none fails the build."""
