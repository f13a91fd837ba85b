"""Loads every extension module of the bundled Python, uses those that need a further DLL, and prints the versions."""

import bz2
import ctypes
import hashlib
import importlib
import lzma
import platform
import sqlite3
import ssl
import sys
import zlib
from compression import zstd
from decimal import Decimal
from pathlib import Path
from xml.etree import ElementTree

for module in Path(sys.executable).parent.glob("library/*.pyd"):
    importlib.import_module(module.stem)
for codec in (bz2, lzma, zlib, zstd):
    assert codec.decompress(codec.compress(b"text")) == b"text"
assert ctypes.CFUNCTYPE(ctypes.c_int, ctypes.c_int)(abs)(-1) == 1
assert Decimal("0.1") * 3 == Decimal("0.3")
assert ElementTree.fromstring("<a/>").tag == "a"
assert sqlite3.connect(":memory:").execute("SELECT 1").fetchone() == (1,)
assert hashlib.pbkdf2_hmac("sha256", b"password", b"salt", 1).hex().startswith("120fb6cf")
ssl.create_default_context()
# OpenSSL trusts the CAs and runs the configuration in this directory, so only administrators may be able to write it.
assert "\\Program Files\\" in ssl.get_default_verify_paths().openssl_cafile
print(f"Python {platform.python_version()}, {ssl.OPENSSL_VERSION}")
