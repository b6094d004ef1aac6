"""Draws Docs/Images/cpu-per-push.svg from Results/ROW.json, which `carillon-bench goals ROW -o json` prints."""

import json
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROWS = {
    "push-alone": "One node, 1,000/s", "push": "Three nodes, 1,000/s", "push-busy": "Three nodes, 5,000/s",
    "push-one-owner": "Three, one owner, 1,000/s",
}
COLORS = {"Carillon": "#1f6feb", "Redis, same work": "#6e7781", "Redis, lean": "#afb8c1"}
LEFT, LONGEST, BAR = 200, 380, 20


def costs(row):
    lines = json.loads((HERE / f"Results/{row}.json").read_text())["rows"]
    same_work, lean, _ = (line for line in lines if line["figure"] == "CPU µs/push")
    return [same_work["Carillon"], same_work["theirs"], lean["theirs"]]


def draw():
    groups = {title: costs(row) for row, title in ROWS.items() if (HERE / f"Results/{row}.json").exists()}
    scale = LONGEST / max(map(max, groups.values()))
    size = f'width="770" height="{45 + 4 * BAR * len(groups)}"'
    yield f'<svg xmlns="http://www.w3.org/2000/svg" {size} font-family="sans-serif" font-size="13">'
    yield '<rect width="100%" height="100%" fill="white"/>'
    yield '<text x="16" y="28" font-weight="bold">CPU time per push in µs, of all servers (lower is better)</text>'
    for group, (title, values) in enumerate(groups.items()):
        top = 48 + 4 * BAR * group
        yield f'<text x="16" y="{top + BAR + 13}">{title}</text>'
        for index, ((name, color), value) in enumerate(zip(COLORS.items(), values, strict=True)):
            y, width = top + BAR * index, round(value * scale)
            yield f'<rect x="{LEFT}" y="{y}" width="{width}" height="{BAR - 3}" fill="{color}"/>'
            yield f'<text x="{LEFT + width + 6}" y="{y + 13}">{value:,.0f} {name}</text>'
    yield "</svg>"


if __name__ == "__main__":
    (HERE.parents[1] / "Docs/Images/cpu-per-push.svg").write_text("".join(f"{line}\n" for line in draw()))
