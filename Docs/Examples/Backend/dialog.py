"""How the phone check talks to the person who holds the phone."""

from phone import Failed, Untested

STARTS_PER_HOUR: int = 10


def prompt(text: str, keys: list[str]) -> str:
    """Returns one of `keys`, where "" is Enter. The person may skip the step instead."""
    hint = "/".join(key or "Enter" for key in keys)
    while (key := input(f"  {text} [{hint}, s to skip] ").strip().lower()[:1]) not in keys:
        if key == "s":
            raise Untested("Skipped.")
        print("  Press Enter, or type s." if keys == [""] else f"  Type {', '.join(keys)} or s.")
    return key


def instruct(instruction: str) -> None:
    prompt(instruction, [""])


def ask(question: str) -> bool:
    return prompt(question, ["y", "n"]) == "y"


def expect(holds: bool, otherwise: str) -> None:
    if not holds:
        raise Failed(otherwise)


def rule_out_budget(starts: int) -> None:
    """iOS drops a start beyond its budget without a sign, so only the person can rule that out."""
    spare = max(0, STARTS_PER_HOUR - starts)
    if ask(f"Did the phone get more than {spare} starts in the hour before this check, such as kick-offs?"):
        raise Untested(f"iOS has probably dropped the start. It allows about {STARTS_PER_HOUR} in an hour.")
