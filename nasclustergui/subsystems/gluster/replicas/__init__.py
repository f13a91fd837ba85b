"""Verify that the replicas of a volume are equal, and repair those that are not."""
