"""circles.py FOLDER ... - finds circles of calls, and of headers, between the files of each folder.

Calls are followed into subfolders too. The subfolders must not include each other in a circle either.
A module is NAME.c with NAME.h. It calls another one if it names a function that the other one
defines: one that is not static, or a `static inline` function of its header.
Prints each circle, with a call or an include for each of its steps. Prints nothing if there is none.
"""
import pathlib
import re
import sys

NOISE = re.compile(r'/\*.*?\*/|"(?:[^"\\\n]|\\.)*"', re.S)
FUNCTION = re.compile(r'^(?!static\b)[a-z_][^;{}()=#]*?\b(\w+) \([^;{}]*\)\n\{', re.M)
INLINE = re.compile(r'^static inline [^;{}()]*?\b(\w+) \([^;{}]*\)\n\{(.*?)^\}', re.M | re.S)
INCLUDE = re.compile(r'^#include "(?:[^"]*/)?([^"/]+)"', re.M)
FOLDER_INCLUDE = re.compile(r'^#include "([^"]*)/([^"/]+)"', re.M)


def calls(folder):
    """Which module calls which: {module: {other module: function}}."""
    texts, home = {}, {}
    for path in sorted(folder.rglob('*.[ch]')):
        if 'node_modules' in path.parts:
            continue
        module = str(path.relative_to(folder).with_suffix(''))
        text = NOISE.sub(' ', path.read_text())
        if path.suffix == '.h':  # It only declares the other functions, which may be of other files.
            found = INLINE.findall(text)
            names, text = [name for name, _ in found], ' '.join(body for _, body in found)
        else:
            names = FUNCTION.findall(text)
        home.update(dict.fromkeys(names, module))
        texts[module] = texts.get(module, '') + ' ' + text
    return {module: {home[word]: word for word in sorted(set(re.findall(r'\w+', text)))
                     if home.get(word, module) != module} for module, text in texts.items()}


def includes(folder):
    """Which header includes which of the same folder, in the same form."""
    headers = {path.name: path.read_text() for path in sorted(folder.glob('*.h'))}
    return {file: {name: 'includes it' for name in INCLUDE.findall(text)
                   if name in headers and name != file} for file, text in headers.items()}


def folder_includes(folder):
    """Which subfolder includes which, in the same form. Such an include has the whole path."""
    steps = {}
    for path in sorted(folder.glob('*/**/*.[ch]')):
        others = steps.setdefault(str(path.parent), {})
        for other, name in FOLDER_INCLUDE.findall(path.read_text()):
            others.setdefault(other, f'{path.name} includes {name}')
    return {one: {other: why for other, why in others.items() if other in steps and other != one}
            for one, others in steps.items()}


def way(steps, start, end):
    """The shortest way from one file to another, without the first one, or None."""
    ways = [[start]]
    seen = set()
    for path in ways:
        for file in steps[path[-1]]:
            if file == end:
                return path[1:] + [file]
            if file not in seen:
                seen.add(file)
                ways.append(path + [file])
    return None


def main():
    for folder in map(pathlib.Path, sys.argv[1:]):
        for steps in (calls(folder), includes(folder), folder_includes(folder)):
            told = set()
            for file in steps:
                circle = way(steps, file, file)
                if circle and not told & set(circle):
                    told.update(circle)
                    pairs = zip([file] + circle, circle)
                    print(f'{folder}: ' + ', '.join(
                        f'{one} -> {other} ({steps[one][other]})' for one, other in pairs))


main()
