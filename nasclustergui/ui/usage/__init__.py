"""Show what fills a volume of any kind."""
