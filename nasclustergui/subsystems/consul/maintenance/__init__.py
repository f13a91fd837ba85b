"""Maintenance mode of nodes and service instances."""
