"""A client for Consul's HTTP API, reached through the SSH connections of the nodes."""
