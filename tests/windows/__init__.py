"""The Windows build, installed and run under Wine."""
