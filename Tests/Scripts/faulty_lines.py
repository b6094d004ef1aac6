"""Finds the conditions and statements in Swift code that plant_faults.py can drop, by their text alone."""

import re
from collections.abc import Iterator
from dataclasses import dataclass

CONDITIONS = re.compile(r"\s+(?:guard (?P<guard>.+?)(?: else \{.*|,)|(?:\} else )?if (?P<if>[^{]+) \{.*)$")
BOOLEAN = re.compile(r"\s+(?:return|let \w+(?:: Bool)? =) (.+)$")
STATEMENT = re.compile(r" {8,}([a-z][\w.?\[\]]*(?: [-+]?= .*[\w)\]\"]|\(.*\))|\([\w., ]+\) = \(.*\))$")
DECLARATION = re.compile(r"\b(init[?(<]|func |subscript|var \w+: .*\{$)")
UNSUITABLE = re.compile(r"mutant|assert|precondition|fatalError|reserveCapacity|//|#")


@dataclass(frozen=True)
class Fault:
    file: str
    line: int  # from 1
    text: str
    start: int
    end: int
    value: str | None  # what a dropped condition becomes; None for a statement

    def planted(self, number: int) -> str:
        part = self.text[self.start : self.end]
        switch = f"if !isPlanted({number}) {{ {part} }}"
        if self.value:
            switch = f"planted({number}, {part}, as: {self.value})"
        return self.text[: self.start] + switch + self.text[self.end :]

    def __str__(self) -> str:
        return f"{self.file}:{self.line}: `{self.text[self.start : self.end]}` is {self.value or 'dropped'}"


def outline(text: str) -> str | None:
    """The text with everything in brackets and strings blanked; None if its brackets do not balance."""
    depth, result = 0, ""
    for character in re.sub(r'"[^"]*"', lambda string: "_" * len(string[0]), text):
        depth += (character in "([{") - (character in ")]}")
        if depth < 0:
            return None
        result += "_" if depth else character
    return None if depth else result


def operands(text: str, offset: int, alone: str | None) -> Iterator[tuple[int, int, str]]:
    """Each operand of a condition with its neutral value. A condition of one operand becomes `alone`."""
    shape = outline(text)
    if shape is None or " ? " in shape:
        return
    pieces = re.split(r"(, | && | \|\| )", shape)
    for index, piece in enumerate(pieces):
        if index % 2 == 0 and not re.match(r"(let|var|case|try|await)\b", piece):
            beside = {*pieces[max(0, index - 1) : index], *pieces[index + 1 : index + 2]}
            value = "false" if " || " in beside and " && " not in beside else "true" if beside else alone
            if value:
                yield offset, offset + len(piece), value
        offset += len(piece)


def is_own_statement(lines: list[str], number: int) -> bool:
    """Whether the line neither continues another nor may be the value of its block."""
    before, text, after = (line.strip() for line in lines[number - 1 : number + 2])
    if before.endswith(("(", ",", "[", "=")) or after.startswith((".", "&&", "||", "?", ":", "+", "{")):
        return False
    is_alone = before.endswith(("{", ":", " in")) and after.startswith(("}", "case ", "default"))
    return outline(text) is not None and not is_alone


def faults_in(file: str, source: str) -> Iterator[Fault]:
    lines, is_initializer = ["", *source.split("\n"), ""], False
    for number, text in enumerate(lines):
        if declaration := DECLARATION.search(text):
            is_initializer = declaration[1].startswith("init")
        if UNSUITABLE.search(text):
            continue
        parts: list[tuple[int, int, str | None]] = []
        if found := CONDITIONS.match(text):
            keyword = "guard" if found["guard"] else "if"
            parts += operands(found[keyword], found.start(keyword), "true" if found["guard"] else "false")
        elif found := BOOLEAN.match(text):
            parts += operands(found[1], found.start(1), None)
        elif (found := STATEMENT.match(text)) and not is_initializer and is_own_statement(lines, number):
            parts.append((*found.span(1), None))
        yield from (Fault(file, number, text, *part) for part in parts)
