"""Benchmarks. Each figure is measured against its baseline in the same run, and none fails the build."""

import nasclustergui

nasclustergui.adds_aliases_on_import = False  # as in the application
