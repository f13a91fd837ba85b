"""What fills a volume or a share."""
