"""Scan what fills a volume of any kind, and keep the result."""
