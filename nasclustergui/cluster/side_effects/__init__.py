"""Compares the cluster before and after a plan. See docs/design/plans.md."""
