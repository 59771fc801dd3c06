"""bench_case.py - the base of the tests that run benchmarks: a temporary folder, in which a benchmark must leave nothing."""
import os
import shutil
import tempfile

import harness

BUILD = harness.build_folder()


class BenchCase(harness.Case):
    options = None

    def setUp(self):
        super().setUp()
        self.folder = tempfile.mkdtemp(prefix="cartwheel-bench-")
        self.addCleanup(shutil.rmtree, self.folder)
        self.temporary = os.path.join(self.folder, "temporary")
        os.mkdir(self.temporary)
        os.environ.pop("KEEP", None)  # with it, a benchmark leaves its folders on purpose

    def assert_nothing_left(self):
        self.assertEqual(os.listdir(self.temporary), [])
        for pid in filter(str.isdigit, os.listdir("/proc")):
            try:
                self.assertNotIn(self.temporary, os.readlink("/proc/%s/cwd" % pid), "process %s" % pid)
            except OSError:
                continue  # it has ended, or is not ours
