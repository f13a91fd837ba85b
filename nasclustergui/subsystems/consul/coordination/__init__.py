"""Consul as a key-value store: its transactions, named locks and the cluster lock."""
