"""Binds the key browser and the key commands, which both stores share, to a Consul datacenter."""
