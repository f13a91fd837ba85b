"""Open every page, detail page and action of a window. It drives the demo's recorder, and tests the result."""
