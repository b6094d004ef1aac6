"""Prints the counts of one operation, beside a baseline's and the targets."""

# With their decimal places.
COLUMNS = {"instructions": 0, "atomics": 1, "allocations": 1, "retain+release": 1, "their instr.": 0, "system calls": 3}


def print_row(thread, label, cells):
    print(f"{thread:8}{label:9}" + "".join(f"{cell:>16}" for cell in cells))


def print_thread(thread, costs):
    rows = {label: [cost.per_operation(thread, column) for column in COLUMNS] for label, cost in costs.items()}
    for label, values in rows.items():
        cells = [f"{value:,.{places}f}" for value, places in zip(values, COLUMNS.values())]
        print_row(thread, label if len(rows) > 1 else "", cells)
    if "baseline" in rows:
        pairs = zip(rows["current"], rows["baseline"])
        print_row(thread, "ratio", [f"{new / old:.3f}" if old else "-" for new, old in pairs])


def show(name, costs, targets):
    """`costs` has the cost of "current", and may have that of "baseline"."""
    current = costs["current"]
    print(f"\n{name}: {current.note}" + (f" (baseline: {costs['baseline'].note})" if "baseline" in costs else ""))
    print_row("", "", COLUMNS)
    busy = {t for cost in costs.values() for t in cost.threads if cost.per_operation(t, "instructions") >= 1}
    if len(busy) > 1:
        for thread in sorted(busy, key=lambda thread: -current.per_operation(thread, "instructions")):
            print_thread(thread, costs)
    print_thread("total", costs)
    for column, target in targets.items():
        excess = current.per_operation("total", column) / target - 1
        print(f"target of {target:,} {column}: " + (f"missed by {excess:.1%}" if excess > 0 else "met"))
    for label, cost in costs.items():
        for what, instructions in cost.apart.items():
            print(f"left out of {label}: {instructions:,} instructions in all for {what}")
