"""Consul: services and their health checks, agents, servers, sessions and datacenters."""
