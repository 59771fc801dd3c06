#!/usr/bin/python3
"""test_hardening.py - a build has a stack protector, fortified calls and BIND_NOW, and no fortified call passes a replaced function."""
import ctypes
import re
import shlex
import shutil
import subprocess
import tempfile
from pathlib import Path

import harness
from releases import BUILD
from sources import SOURCE


def output(*words: str | Path) -> str:
    return subprocess.check_output(words, stdin=subprocess.DEVNULL, text=True)


def setting(name: str) -> list[str]:
    """Returns the words of a variable of this build."""
    return shlex.split(re.findall(r"(?m)^%s =(.*)" % name, Path(BUILD, "Makefile").read_text())[0])


def fortify_level(compiler: list[str], *flags: str) -> int:
    macros = output(*compiler, "-Werror", "-include", Path(SOURCE, "m4/fortify.h"), *flags, "-dM", "-E", "-xc", "-")
    return int((re.findall(r"#define _FORTIFY_SOURCE (\d)", macros) or [0])[0])


def functions_of(file: Path) -> set[str]:
    return {line.split()[0] for line in output("nm", "--format=posix", "--defined-only", "--extern-only", file).splitlines()}


class Hardening(harness.Case):
    options = None

    def test_the_programs_and_the_library(self) -> None:
        flags = setting("INSTRUMENT") + setting("CPPFLAGS") + setting("CFLAGS")
        if re.search("no-stack-protector|FORTIFY_SOURCE=0|lazy", " ".join(flags + setting("LDFLAGS"))):
            self.skipTest("this build has turned a protection off")
        wanted = ["UND __stack_chk_fail", "GNU_RELRO", "BIND_NOW|Flags:.* NOW"]
        if fortify_level(setting("CC"), *flags):
            wanted.append("UND __[a-z]*printf_chk")
        for file in Path(BUILD, "cartwheeld"), Path(BUILD, "cartwheel"), *Path(BUILD).glob(".libs/libcartwheel.so"):
            elf = output("readelf", "--wide", "--dyn-syms", "--dynamic", "--segments", file)
            self.assertEqual([pattern for pattern in wanted if not re.search(pattern, elf)], [], file)

    def test_calls_are_fortified_where_that_works_and_nobody_has_chosen(self) -> None:
        levels = {"-O2": 3, "-Os": 3, "-O2 -O0": 0, "-O1 -fsanitize=address": 0, "-O1 -fsanitize=thread": 0,
                  "-O2 -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2": 2, "-O2 -Wp,-U_FORTIFY_SOURCE,-D_FORTIFY_SOURCE=0": 0}
        for compiler in setting("CC"), *([name] for name in setting("CLANG") if shutil.which(name)):
            for flags, level in levels.items():
                if not fortify_level(compiler, *flags.split()[:1], "-DCARTWHEEL_FORTIFY_H"):  # Ubuntu's compiler chooses by itself.
                    self.assertEqual(fortify_level(compiler, *flags.split()), level, (compiler, flags))

    def test_a_replaced_function_is_replaced_under_its_fortified_name_too(self) -> None:
        """The C library's __read_chk, for example, does not call read."""
        libc, object_file = ctypes.CDLL("libc.so.6"), Path(self.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-")), "file.o")
        preloaded = [file for file in Path(SOURCE, "tests").glob("*/*.c") if "LD_PRELOAD" in file.read_text().partition("\n")[0]]
        self.assertIn(Path(SOURCE, "tests/durability/faildisk.c"), preloaded)
        for file in Path(SOURCE, "tools/daemon/syscall_shim.c"), *preloaded:
            output(*setting("CC"), *setting("DIALECT"), *setting("CPPFLAGS"), "-D_GNU_SOURCE", "-I", SOURCE, "-c", file, "-o", object_file)
            replaced = functions_of(object_file)
            fortified = {form % name for name in replaced for form in ("__%s_chk", "__%s_2") if hasattr(libc, form % name)}
            self.assertEqual(fortified - replaced, set(), file)


if __name__ == "__main__":
    harness.main()
