"""CTDB's nodes and floating addresses."""
