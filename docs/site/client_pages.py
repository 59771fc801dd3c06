"""client_pages.py - the references of the clients, as Markdown.

They are made from the C headers, the Python docstrings and the TypeScript declarations. A forge shows
those files well enough, so only the site has these pages.
"""
import ast
import re
import textwrap
from pathlib import Path
from typing import Callable, Iterator, Sequence, Union

Function = Union[ast.FunctionDef, ast.AsyncFunctionDef]
COLUMNS = 88


def prose(text: str) -> str:
    """Comments have Markdown's lists and code spans. Outside code, `<` and `*` stand for themselves."""
    return re.sub(r"(?m)^    .*|`[^`]*`|[<*]", lambda found: {"<": "&lt;", "*": "\\*"}.get(found[0], found[0]), text)


def comment(text: str) -> str:
    """The prose of a comment in C or TypeScript."""
    return prose(re.sub(r"(?m)^ */?\*+ {0,2}", "", text.rstrip().removesuffix("*/")).strip())


def introduction(text: str) -> str:
    """A file's first comment, without the file's name."""
    text = text.partition(" - ")[2]
    return text[0].upper() + text[1:]


def entry(heading: str, language: str, code: str, text: str) -> str:
    return f"{heading}\n\n```{language}\n{code.strip()}\n```\n\n{text}\n"


# ---- C ----

def c_names(code: str) -> list[str]:
    code = re.sub(r"(?s)/\*.*?\*/", "", code)
    found = re.findall(r"(?m)^(?:#define (CW_\w+)|[^\s#][^(\n]*?\b(cw_\w+)(?: \(|;)|typedef [^(]*\(\*?(cw_\w+)\))", code)
    return ["".join(groups) for groups in found]


def c_header(header: Path) -> Iterator[str]:
    """An entry is a comment in the first column, and the declarations below it."""
    first, _, rest = header.read_text(encoding="utf-8").partition("*/")
    yield f"## {header.name}\n\n{introduction(comment(first))}\n"
    for block in re.split(r"(?m)\n\n(?=\S)|^(?=/\*)", rest):
        if section := re.fullmatch(r"/\* ---- (.*) ---- \*/", block.strip()):
            yield f"## {section[1][0].upper()}{section[1][1:]}\n"
            continue
        text, code = block.split("*/", 1) if block.startswith("/*") else ("", block)
        if names := c_names(code):
            yield entry("### " + ", ".join(names), "c", code, comment(text))
        elif text:
            yield comment(text) + "\n"


def c_page(source: Path) -> str:
    parts = re.findall(r'#include "(.*)"', source.read_text(encoding="utf-8"))
    return "\n".join(["# C reference\n", *(text for name in (source.name, *parts) for text in c_header(source.with_name(name)))])


# ---- Node.js ----

def declarations(text: str) -> Iterator[tuple[str, str]]:
    """Yields the comment and the code of each group of declarations in the first column."""
    for block in re.split(r"(?m)^(?=/\*\*)|\n\n(?=\S)", text):
        about, code = block.split("*/", 1) if block.startswith("/**") else ("", block)
        if code.strip():
            yield comment(about), code.strip()


def node_page(source: Path) -> str:
    """Each member of Client has an entry. Any other declaration is shown whole, with its comments."""
    first, _, rest = source.read_text(encoding="utf-8").partition("*/")
    client, others = [], ["## Types and errors\n"]
    for about, code in declarations(rest):
        if code.startswith("export class Client "):
            client.append(f"## Client\n\n{about}\n")
            last = ""
            for text, member in declarations(textwrap.dedent(code[code.index("\n") + 1:code.rindex("\n}")])):
                name = re.findall(r"^(?:readonly |static )*([\w.\[\]]+)", member)[0]
                client.append(entry("" if name == last else f"### client.{name}", "typescript", member, text))
                last = name
        elif names := re.findall(r"(?m)^(?:export )?(?:class|const|function|interface|type) (\w+)", code):
            others.append(entry("### " + ", ".join(names), "typescript", code, about))
    return "\n".join(["# Node.js reference\n", introduction(comment(first)) + "\n", *client, *others])


# ---- Python ----

def signature(function: Function) -> str:
    returns = f" -> {ast.unparse(function.returns)}" if function.returns else ""
    if any(ast.unparse(one).endswith("property") for one in function.decorator_list):
        return function.name + returns.replace(" ->", ":")
    arguments = re.sub(r"^self(, )?", "", ast.unparse(function.args))
    words = re.sub(r"(?<!,) | (?!\*|\w+[:=])", "\0", arguments)  # A line breaks only between arguments.
    head = f"{'async ' * isinstance(function, ast.AsyncFunctionDef)}def {function.name}("
    lines = textwrap.fill(head.replace(" ", "\0") + words + ")" + returns.replace(" ", "\0"), COLUMNS,
                          subsequent_indent="    ", break_long_words=False, break_on_hyphens=False)
    return lines.replace("\0", " ")


class Package:
    """The classes and type aliases of the Python client. It is parsed, and not imported."""

    def __init__(self, folder: Path) -> None:
        self.classes: dict[str, tuple[ast.ClassDef, list[str]]] = {}  # each with the lines of its file
        self.aliases: dict[str, str] = {}
        for file in sorted(folder.glob("*.py")):
            text = file.read_text(encoding="utf-8")
            for node in ast.parse(text).body:
                if isinstance(node, ast.ClassDef):
                    self.classes[node.name] = node, text.splitlines()
                elif isinstance(node, ast.Assign) and isinstance(node.value, (ast.Subscript, ast.Constant)):
                    self.aliases[ast.unparse(node.targets[0])] = ast.unparse(node)

    def methods(self, name: str) -> dict[str, Function]:
        """The public ones, also those of its bases."""
        node = self.classes[name][0]
        found = {one.name: one for one in node.body if isinstance(one, (ast.FunctionDef, ast.AsyncFunctionDef))
                 and (one.name == "__init__" or not one.name.startswith("_"))}
        for base in filter(self.classes.__contains__, map(ast.unparse, node.bases)):
            found |= {name: one for name, one in self.methods(base).items() if name not in found}
        return found

    def describe(self, name: str) -> Iterator[str]:
        """The calls of AsyncClient are those of Client, so it only lists them."""
        node, lines = self.classes[name]
        methods = self.methods(name)
        code = [f"class {name}:"]
        for field in node.body:
            if isinstance(field, ast.AnnAssign) and not ast.unparse(field.target).startswith("_"):
                start = field.lineno - 1
                while lines[start - 1].lstrip().startswith("#"):
                    start -= 1
                code += lines[start:field.end_lineno]
        listed = [one for one in methods.values()
                  if one.name == "__init__" or (name == "AsyncClient" and not ast.get_docstring(one))]
        code += [textwrap.indent(signature(one), "    ") for one in listed]
        yield entry(f"## {name}", "python", "\n".join(code), prose(ast.get_docstring(node) or ""))
        for method in methods.values():
            text = ast.get_docstring(method) or ""
            if method not in listed and (text or name == "Client"):
                yield entry(f"### {name}.{method.name}", "python", signature(method), prose(text))


def python_page(source: Path) -> str:
    module, package = ast.parse(source.with_name("__init__.py").read_text(encoding="utf-8")), Package(source.parent)
    names: Sequence[str] = next(ast.literal_eval(node.value) for node in module.body
                                if isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) == "__all__")
    classes = sorted(filter(package.classes.__contains__, names), key=lambda name: (name != "Client", "Client" not in name))
    text = "\n".join(part for name in classes for part in package.describe(name))
    used = set(re.findall(r"\w+", " ".join(re.findall(r"(?s)```python(.*?)```", text))))
    aliases = "\n".join(code for name, code in sorted(package.aliases.items()) if name in used or name in names)
    return "\n".join(["# Python reference\n", prose(introduction(ast.get_docstring(module) or "")) + "\n", text,
                      entry("## Types and defaults", "python", aliases, "")])


#  by the file from which a page is made: the page, and its function
PAGES: dict[str, tuple[str, Callable[[Path], str]]] = {
    "client/cartwheel.h": ("docs/reference/c.md", c_page),
    "client/python/cartwheel/client.py": ("docs/reference/python.md", python_page),
    "client/node/index.d.ts": ("docs/reference/node.md", node_page),
}
