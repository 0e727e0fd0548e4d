"""Lowers Python sources to the tree of tree.go, in the format of decode.go. Runs on Python 3.9 and later.

The script first writes its minor version. It then answers each source on stdin with a tree on stdout.
Every message starts with its size in four bytes.
"""

from __future__ import annotations

import ast
import gc
import io
import struct
import sys
import tokenize
from collections.abc import Callable, Iterator
from importlib.util import decode_source
from typing import Any

OTHER, MODULE, IMPORT, IMPORT_FROM, CLASS, FUNCTION, LAMBDA, PARAMETER, ASSIGN, GLOBAL, NONLOCAL = range(11)
RETURN, RAISE, BREAK, CONTINUE, IF, MATCH, CASE, FOR, WHILE, TRY, HANDLER, WITH = range(11, 23)
NAME, ATTRIBUTE, SUBSCRIPT, CALL, KEYWORD, STARRED, STRING, FORMAT, CONSTANT, LIST, DICT, PAIR = range(23, 35)
OPERATOR, CONDITIONAL, COMPREHENSION, YIELD, COMMENT, INVALID, TOO_DEEP = range(35, 42)

FIELDS = {name: bytes([i]) for i, name in enumerate(["target", "value", "type", "decorators", "args", "body", "orelse", "final"], 1)}
HEADER = struct.Struct("<BiiiI")
OPERATORS = {ast.And: "and", ast.Or: "or", ast.Not: "not", ast.Add: "+", ast.Mod: "%", ast.BitOr: "|"}

# A node of the module ast, whose classes differ between versions of Python.
Syntax = Any


def node(kind: int, at: Syntax, text: str = "", **parts: object) -> bytes:
    """Encodes a node at the position of `at`."""
    data = text.encode("utf-8", "replace")
    out = [HEADER.pack(kind, at.lineno, at.col_offset + 1, at.end_lineno, len(data)), data]
    for field, part in parts.items():
        append(out, FIELDS[field], part)
    out.append(b"\0")
    return b"".join(out)


def append(out: list[bytes], field: bytes, part: object) -> None:
    """Adds a part, which is syntax, an encoded node, None, or a list of parts."""
    while isinstance(part, ast.AST):
        part = RULES.get(type(part).__name__, other)(part)
    if isinstance(part, bytes):
        out += field, part
    elif isinstance(part, list):
        for item in part:
            append(out, field, item)


def position(line: int = 1, offset: int = 0, last: int = 1) -> Syntax:
    return ast.Pass(lineno=line, col_offset=max(offset, 0), end_lineno=last)


def other(n: Syntax) -> bytes:
    return node(OTHER, n, args=[child for child in ast.iter_child_nodes(n) if isinstance(child, ast.expr)])


def name(at: Syntax, text: str | None) -> bytes | None:
    return node(NAME, at, text) if text else None


def constant(n: Syntax) -> bytes:
    if isinstance(n.value, str):
        return node(STRING, n, n.value)
    is_huge = isinstance(n.value, int) and n.value > sys.maxsize  # str refuses thousands of digits
    return node(CONSTANT, n, "" if is_huge or isinstance(n.value, bytes) else str(n.value))


def annotation(n: Syntax) -> object:
    """Parses a string that may be a forward reference. A lower-case word is taken for the key of a dictionary."""
    if not isinstance(n, ast.Constant) or not isinstance(n.value, str) or (n.value.islower() and n.value.isidentifier()):
        return n
    try:
        parsed = ast.parse(n.value.strip(), mode="eval").body
    except (SyntaxError, ValueError):
        return n
    for part in ast.walk(parsed):
        ast.copy_location(part, n)
    return node(STRING, n, n.value, type=parsed)


def subscript(n: Syntax) -> bytes:
    items = n.slice.elts if isinstance(n.slice, ast.Tuple) else [n.slice]
    return node(SUBSCRIPT, n, value=n.value, args=[annotation(item) for item in items])


def parameters(n: Syntax) -> list[bytes]:
    positional = n.posonlyargs + n.args
    declared = [*positional, n.vararg, *n.kwonlyargs, n.kwarg]
    defaults = [None] * (len(positional) - len(n.defaults)) + [*n.defaults, None, *n.kw_defaults, None]
    stars = {n.vararg: "*", n.kwarg: "**"}
    return [node(PARAMETER, p, stars.get(p, "") + p.arg, type=annotation(p.annotation), value=d) for p, d in zip(declared, defaults) if p]


def with_statement(n: Syntax) -> object:
    body = n.body
    for item in reversed(n.items):
        body = node(WITH, n, value=item.context_expr, target=item.optional_vars, body=body)
    return body


def match_case(n: Syntax) -> bytes:
    matches_all = type(n.pattern).__name__ == "MatchAs" and not n.pattern.pattern and not n.guard
    at = position(n.pattern.lineno, n.pattern.col_offset, n.body[-1].end_lineno)
    return node(CASE, at, "_" if matches_all else "", value=n.guard, body=n.body)


def comprehension(n: Syntax) -> bytes:
    body = node(PAIR, n, target=n.key, value=n.value) if isinstance(n, ast.DictComp) else n.elt
    for loop in reversed(n.generators):
        for condition in reversed(loop.ifs):
            body = node(IF, n, value=condition, body=body)
        body = node(FOR, n, target=loop.target, value=loop.iter, body=body)
    return node(COMPREHENSION, n, body=body)


# Each rule turns the classes of ast that its key names into a part.
GROUPED_RULES: dict[str, Callable[[Syntax], object]] = {
    "Import": lambda n: [node(IMPORT, n, a.name, target=name(n, a.asname)) for a in n.names],
    "ImportFrom": lambda n: [
        node(IMPORT_FROM, n, "." * n.level + (n.module or ""), value=name(n, a.name), target=name(n, a.asname or a.name)) for a in n.names
    ],
    "ClassDef": lambda n: node(CLASS, n, n.name, decorators=n.decorator_list, args=n.bases + n.keywords, body=n.body),
    "FunctionDef AsyncFunctionDef": lambda n: node(
        FUNCTION, n, n.name, decorators=n.decorator_list, args=n.args, type=annotation(n.returns), body=n.body
    ),
    "Lambda": lambda n: node(LAMBDA, n, args=n.args, body=node(RETURN, n.body, value=n.body)),
    "arguments": parameters,
    "Assign": lambda n: node(ASSIGN, n, args=n.targets, value=n.value),
    "AnnAssign": lambda n: node(ASSIGN, n, args=n.target, type=annotation(n.annotation), value=n.value),
    "AugAssign": lambda n: node(ASSIGN, n, OPERATORS.get(type(n.op), "?"), args=n.target, value=n.value),
    "NamedExpr": lambda n: node(ASSIGN, n, args=n.target, value=n.value),
    "TypeAlias": lambda n: node(ASSIGN, n, args=n.name, value=annotation(n.value)),
    "Global": lambda n: [node(GLOBAL, n, text) for text in n.names],
    "Nonlocal": lambda n: [node(NONLOCAL, n, text) for text in n.names],
    "Return": lambda n: node(RETURN, n, value=n.value),
    "Raise": lambda n: node(RAISE, n, value=n.exc),
    "Break": lambda n: node(BREAK, n),
    "Continue": lambda n: node(CONTINUE, n),
    "Pass": lambda n: None,
    "Expr": lambda n: None if isinstance(n.value, ast.Constant) else n.value,
    "If": lambda n: node(IF, n, value=n.test, body=n.body, orelse=n.orelse),
    "Match": lambda n: node(MATCH, n, value=n.subject, args=n.cases),
    "match_case": match_case,
    "For AsyncFor": lambda n: node(FOR, n, target=n.target, value=n.iter, body=n.body, orelse=n.orelse),
    "While": lambda n: node(WHILE, n, value=n.test, body=n.body, orelse=n.orelse),
    "Try TryStar": lambda n: node(TRY, n, body=n.body, args=n.handlers, orelse=n.orelse, final=n.finalbody),
    "ExceptHandler": lambda n: node(HANDLER, n, type=n.type, target=name(n, n.name), body=n.body),
    "With AsyncWith": with_statement,
    "Name": lambda n: node(NAME, n, n.id),
    "Attribute": lambda n: node(ATTRIBUTE, n, n.attr, value=n.value),
    "Subscript": subscript,
    "Call": lambda n: node(CALL, n, value=n.func, args=n.args + n.keywords),
    "keyword": lambda n: node(KEYWORD, n, n.arg or "", value=n.value),
    "Starred": lambda n: node(STARRED, n, value=n.value),
    "Constant": constant,
    "JoinedStr TemplateStr": lambda n: node(FORMAT, n, args=n.values),
    "Await FormattedValue Interpolation": lambda n: n.value,
    "List Tuple Set": lambda n: node(LIST, n, args=n.elts),
    "Dict": lambda n: node(DICT, n, args=[node(PAIR, value, target=key, value=value) for key, value in zip(n.keys, n.values)]),
    "BoolOp": lambda n: node(OPERATOR, n, OPERATORS[type(n.op)], args=n.values),
    "BinOp": lambda n: node(OPERATOR, n, OPERATORS.get(type(n.op), ""), args=[n.left, n.right]),
    "UnaryOp": lambda n: node(OPERATOR, n, OPERATORS.get(type(n.op), ""), args=n.operand),
    "Compare": lambda n: node(OPERATOR, n, args=[n.left, *n.comparators]),
    "IfExp": lambda n: node(CONDITIONAL, n, value=n.test, body=n.body, orelse=n.orelse),
    "ListComp SetComp DictComp GeneratorExp": comprehension,
    "Yield": lambda n: node(YIELD, n, value=n.value),
    "YieldFrom": lambda n: node(YIELD, n, "from", value=n.value),
}
RULES = {class_name: rule for group, rule in GROUPED_RULES.items() for class_name in group.split()}


def comments(text: str) -> Iterator[bytes]:
    """Yields the comments. A comment's last line is the line of the code beside or below the comment."""
    code_line = 0
    for token in reversed(list(tokenize.generate_tokens(io.StringIO(text).readline))):
        line, offset = token.start
        if token.type == tokenize.COMMENT:
            before = token.line[:offset]
            yield node(COMMENT, position(line, len(before.encode()), line if before.strip() else max(line, code_line)), token.string)
        elif token.string.strip():
            code_line = line


def lower(source: bytes) -> bytes:
    try:
        text = decode_source(source)
        return node(MODULE, position(), body=ast.parse(text).body, args=list(comments(text))[::-1] if "evctl:" in text else None)
    except SyntaxError as error:
        return node(INVALID, position(max(error.lineno or 1, 1), (error.offset or 1) - 1), error.msg)
    except (ValueError, LookupError, tokenize.TokenError) as error:  # such as a wrong encoding or a null byte
        return node(INVALID, position(), str(error))
    except (RecursionError, MemoryError):  # the parser reports its full stack as a MemoryError
        return node(TOO_DEEP, position())


def send(message: bytes) -> None:
    sys.stdout.buffer.write(len(message).to_bytes(4, "little") + message)
    sys.stdout.buffer.flush()


if __name__ == "__main__":
    gc.disable()  # trees have no cycles
    sys.setrecursionlimit(2500)  # enough for maxDepth of decode.go
    send(bytes([sys.version_info.minor]))
    while size := sys.stdin.buffer.read(4):
        send(lower(sys.stdin.buffer.read(int.from_bytes(size, "little"))))
