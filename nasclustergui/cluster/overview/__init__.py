"""The Overview page: overall status, totals, topology, capacity, throughput and events."""
