"""Set up Loki on one node, and Grafana Alloy as the log shipper on all nodes."""
