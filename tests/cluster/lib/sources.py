"""sources.py - where the sources under test are."""
import os

SOURCE = os.path.abspath(os.environ.get("CARTWHEEL_SOURCE") or os.path.join(os.path.dirname(__file__), "../../.."))
LIBRARY = os.path.join(SOURCE, "tests", "cluster", "lib")
SCRIPT = os.path.join(SOURCE, "tools", "cluster")
