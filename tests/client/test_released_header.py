#!/usr/bin/python3
# tier: release
# queue: patient
"""test_released_header.py - a program that was compiled with the last release's cartwheel.h works with this library.

Environment as in harness.py.
"""
import os
import re
import subprocess
import tempfile
from pathlib import Path

import callers
import harness
import releases
from cluster import ClusterCase

SECONDS = 120
REMOVED = {"cw_new_in"}  # NEWS.md has the step.
EXAMPLES = ("best_seller", "cart_fields", "lock", "session", "stock", "user_name")


def declarations(folder):
    return re.sub(r"(?s)/\*.*?\*/", "", "".join(path.read_text() for path in sorted(Path(folder, "client").glob("cartwheel*.h"))))


def output_of(*words, **options):
    done = subprocess.run(list(map(str, words)), capture_output=True, text=True, timeout=SECONDS, **options)
    assert done.returncode == 0, done
    return done.stdout


class ReleasedHeader(ClusterCase):
    shape = {"number": 1}

    def setUp(self):
        super().setUp()
        self.old = self.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-"))
        if not releases.unpack(self.old, "client", "docs/develop/c.md"):
            self.skipTest("the last release's header needs a full clone")

    def build(self, headers, text):
        """Links the shared library if the build has one."""
        program, shared = Path(self.old, "program"), Path(callers.BUILD, ".libs/libcartwheel.so")
        libraries = [shared, "-Wl,-rpath,%s" % shared.parent] if shared.exists() else callers.c_libraries()
        output_of(os.environ.get("CC", "cc"), "-I", headers, "-I", Path(headers, "client"), "-I", Path(headers, "client/examples"),
                  "-x", "c", "-", "-x", "none", *libraries, "-o", program, input=text)
        if shared.exists():
            self.assertIn("[libcartwheel.so.0]", output_of("readelf", "-d", program))
        return program

    def layout(self, headers):
        """The values of the constants, and the sizes and offsets of the structs."""
        text = declarations(headers)
        figures = re.findall(r"\bCW_\w+", text)
        for body, name in re.findall(r"(?s)typedef struct \{(.*?)\} (\w+);", text):
            figures.append("sizeof (%s)" % name)
            for member in re.findall(r"([a-z_]\w*)(?:\[\w+\])?[;,]", body):
                figures += ["offsetof (%s, %s)" % (name, member), "sizeof ((%s *) 0)->%s" % (name, member)]
        lines = ('printf ("%%lld\\n", (long long) %s);' % figure for figure in figures)
        program = self.build(headers, "#include <cartwheel.h>\n#include <stdio.h>\nint main (void) { %s }" % "\n".join(lines))
        return dict(zip(figures, map(int, output_of(program).split()), strict=True))

    def test_constants_and_members_stay_and_new_members_lie_behind_the_former_end(self):
        old, new = self.layout(self.old), self.layout(callers.SOURCE)
        grown = {"sizeof (%s)" % name for name in re.findall(r"offsetof \((\w+), size\)", " ".join(one for one in old if old[one] == 0))}
        self.assertIn("sizeof (cw_get_options_t)", grown)
        self.assertEqual({one: (old[one], new.get(one)) for one in old.keys() - grown if new.get(one) != old[one]}, {})
        for figure in new.keys() - old.keys():
            if found := re.match(r"offsetof \((\w+),", figure):
                self.assertGreaterEqual(new[figure], old.get("sizeof (%s)" % found[1], 0), figure)

    def test_each_function_stays_with_its_type(self):
        functions = {name: text for text, name in re.findall(r"(?m)^((?!typedef)[a-z][^(;{}]*?\b(cw_\w+) \([^;]*;)", declarations(self.old))
                     if name not in REMOVED}
        self.assertIn("cw_many_with", functions)
        self.build(callers.SOURCE, "#include <cartwheel.h>\n%s\nvoid *all[] = {%s};\nint main (void) {}" % ("\n".join(functions.values()), ", ".join(functions)))

    def test_its_examples_print_the_same(self):
        variables = {**os.environ, "CARTWHEEL_NODE": self.cluster[0].client_endpoint}
        for name in EXAMPLES:
            program = self.build(self.old, Path(self.old, "client/examples", name + ".c").read_text())
            self.assertEqual(output_of(program, env=variables), output_of(*callers.examples(name)[0], env=variables), name)

    def test_its_tutorial_prints_what_it_says(self):
        page = re.sub(r"tcp://127.0.0.1:7[12]01", self.cluster[0].client_endpoint, Path(self.old, "docs/develop/c.md").read_text())
        pieces = re.findall(r"(?ms)^```(\w+)\n(.*?)^```$", page)
        program = self.build(self.old, callers.c_program([text for kind, text in pieces if kind == "c"]))
        self.assertEqual(output_of(program), "".join(text for kind, text in pieces if kind == "text"))


if __name__ == "__main__":
    harness.main()
