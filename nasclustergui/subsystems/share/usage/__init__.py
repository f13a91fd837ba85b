"""What fills a failover volume."""
