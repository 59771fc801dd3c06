"""choose.py FILE ... - prints the C files among these that clang-tidy reads in this run.

A clone does not know which of its commits are new, but the last release has passed the check. So these are chosen:
- each .c file that differs from the last release, in more than its place and its includes;
- for each header that differs, a file that includes it: that of its module, if there is one. If none does, the header itself;
- one in TIDY_SHARE of all, which TIDY_TURN chooses. They show what a changed header or check means for other files.
With TIDY_RENAMED=skip, new names and comments are no difference either. No check reads them.
If git lacks the last release, all are chosen.
"""
import os
import re
import subprocess
import sys
from pathlib import Path

INCLUDE = re.compile(r'^# *include [<"]([^">]+)', re.M)
TOKEN = re.compile(r'''^# *include.*?$|/\*.*?\*/|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|\w+|[^\s\\]''', re.M | re.S)
SHARE = 16


def git(*arguments: str) -> list[str]:
    return subprocess.run(['git', '--git-dir=.git', *arguments], capture_output=True, text=True, check=True).stdout.splitlines()


def included(files: list[str]) -> dict[str, set[str]]:
    """For each file: itself, and those that it includes, also through others."""
    direct = {file: {os.path.normpath(os.path.join(folder, name)) for name in INCLUDE.findall(Path(file).read_text())
                     for folder in ('.', os.path.dirname(file), 'tests/plain')}.intersection(files) for file in files}
    found = {}
    for file in files:
        found[file], new = set(), {file}
        while new:
            found[file] |= new
            new = set().union(*(direct[one] for one in new)) - found[file]
    return found


def tokens(text: str) -> list[str]:
    return [token for token in TOKEN.findall(text) if not re.match(r'/\*|# *include', token)]


def is_only_renamed(release: str, file: str) -> bool:
    """Whether each name that differs from the release has one new name, which the file did not have."""
    try:
        old = tokens('\n'.join(git('show', f'{release}:{file}')))
    except subprocess.CalledProcessError:
        return False
    new, known = tokens(Path(file).read_text()), set(old)
    pairs = {(before, now) for before, now in zip(old, new) if before != now}
    return (len(old) == len(new) and len(pairs) == len({now for _, now in pairs})
            and all(before.isidentifier() and now.isidentifier() and now not in known for before, now in pairs))


def choose(files: list[str]) -> list[str]:
    sources = [file for file in files if file.endswith('.c')]
    release = Path('tests/releases/commits').read_text().split()[-1]
    try:
        edits = git('diff', '--find-renames', '-l0', '--unified=0', '--no-prefix', '--ignore-matching-lines=^#include', release, '--', '*.[ch]')
        changed = {*(line[4:] for line in edits if line.startswith('+++ ')), *git('ls-files', '--others', '--exclude-standard')}.intersection(files)
    except (OSError, subprocess.CalledProcessError):
        return sources
    if os.environ.get('TIDY_RENAMED') == 'skip':
        changed = {file for file in changed if not is_only_renamed(release, file)}
    share, turn = int(os.environ.get('TIDY_SHARE') or SHARE), int(os.environ.get('TIDY_TURN') or 0)
    chosen = changed.intersection(sources)
    reads = included(files)
    for header in sorted(changed - chosen):
        # Tests come last, since the analyzer does not read them.
        readers = [(file != header[:-1] + 'c', file.startswith('tests/'), file not in chosen, file)
                   for file in sources if header in reads[file]]
        chosen.add(min(readers)[-1] if readers else header)
    return sorted(chosen.union(sources[turn % share::share]))


if __name__ == '__main__':
    for name in choose(sys.argv[1:]):
        print(name)
