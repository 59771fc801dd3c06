"""c_source.py - reads texts and numbers from the project's C files, so that no build is needed.

It knows the little of C that the tables use, and raises ValueError for anything else.
"""
import ast
import operator
import re
from pathlib import Path
from typing import Callable

SOURCE = Path(__file__).resolve().parent.parent.parent
STRING = r'"(?:[^"\\\n]|\\.)*"'
OPERATORS: dict[type[ast.operator], Callable[[int, int], int]] = {
    ast.Add: operator.add, ast.Sub: operator.sub, ast.Mult: operator.mul, ast.Div: operator.floordiv,
    ast.LShift: operator.lshift}


class CFile:
    """The code of some files, without comments. Macros for strings are expanded, and adjacent strings are joined."""

    def __init__(self, *paths: str) -> None:
        text = "".join((SOURCE / path).read_text(encoding="utf-8") for path in paths).replace("\\\n", "")
        text = re.sub(rf"(?s)({STRING})|'\\?.'|/\*.*?\*/", lambda found: found[1] or " ", text)
        self.constants = dict(re.findall(r"(?m)^#define (\w+) +(.*\S)", text))
        self.constants.update(re.findall(r"constexpr [\w ]+ (\w+) =\s+([^;]*);", text))
        strings = {name: value for name, value in self.constants.items() if re.fullmatch(STRING, value)}
        text = re.sub(rf"{STRING}|\w+", lambda token: strings.get(token[0], token[0]), re.sub(r"(?m)^#.*", "", text))
        self.code = re.sub(rf"{STRING}(?:\s*{STRING})*",
                           lambda run: '"%s"' % "".join(part[1:-1] for part in re.findall(STRING, run[0])), text)

    def strings(self) -> list[str]:
        return [string(literal) for literal in re.findall(STRING, self.code)]

    def number(self, expression: str) -> int:
        """The value of an integer expression, which may name the files' constants."""
        def value(node: ast.expr) -> int:
            match node:
                case ast.Constant(int(number)):
                    return number
                case ast.Name(name) if name in self.constants:
                    return self.number(self.constants[name])
                case ast.BinOp(left, operation, right) if type(operation) in OPERATORS:
                    return OPERATORS[type(operation)](value(left), value(right))
            raise ValueError(f"`{expression}` is no integer constant")

        bare = re.sub(r"\((?:u?int\d*_t|size_t|int|unsigned)\)|(?<=\d)[ul]+\b|'", "", expression)
        return value(ast.parse(" ".join(bare.split()), mode="eval").body)


def string(literal: str) -> str:
    """The text of a string literal."""
    return str(ast.literal_eval(literal))
