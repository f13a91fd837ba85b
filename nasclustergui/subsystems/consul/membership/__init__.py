"""Consul's part in joining and removing nodes: the login of their services and their records."""
