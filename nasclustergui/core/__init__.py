"""Pure building blocks, without Qt or I/O."""
