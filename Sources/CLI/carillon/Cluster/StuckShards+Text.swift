internal import CarillonAPI
internal import CarillonTerminal
internal import LiveActivity
internal import Wire

/// Describes stuck shards to the operator.
extension StuckShards {
    /// This group narrowed to one shard; nil when the shard is not in it.
    func only(_ shard: Int64) -> StuckShards? {
        shards.contains(shard) ? StuckShards(shards: [shard], living: living, missing: missing) : nil
    }

    // MARK: Words

    /// Whether a missing node can still come back.
    private var awaitsNodes: Bool { NodeLabel.anyMayReturn(missing) }

    /// Why they are stuck, in a sentence without a full stop.
    var reason: String {
        if missing.isEmpty { return "its replicas on \(list(living)) cannot be fetched" }
        let kept = living.isEmpty ? "no replica remains" : "a replica remains on \(list(living))"
        guard awaitsNodes else { return "the replicas on \(list(missing)) are lost; \(kept)" }
        return "\(list(missing)) \(missing.count == 1 ? "is" : "are") not responding; \(kept)"
    }

    /// What is lost when the loss is accepted, in a sentence without a full stop.
    var loss: String {
        let holders = missing.isEmpty ? "unreachable replicas" : list(missing)
        return living.isEmpty
            ? "everything in \(which) that was stored on \(holders)"
            : "writes to \(which) that reached \(holders) but not \(list(living))"
    }

    private var which: String { shards.count == 1 ? "shard \(shards[0])" : "\(shards.count) shards" }

    private func list(_ names: [String]) -> String {
        guard let last = names.last, names.count > 1 else { return names.first ?? "no node" }
        return names.dropLast().joined(separator: ", ") + " and " + last
    }

    /// How many are stuck, why for example, and what to do; nil when none is.
    static func advice(_ groups: [StuckShards]) -> String? {
        let count = groups.reduce(0) { $0 + $1.shards.count }
        guard let group = groups.first(where: \.awaitsNodes) ?? groups.first, let first = group.shards.first else {
            return nil
        }
        let which =
            count == 1
            ? "Shard \(first) is stuck: \(group.reason)."
            : "\(count) shards are stuck, including shard \(first): \(group.reason)."
        guard !group.missing.isEmpty else {
            return which + " Check the data ports of these nodes. No data is lost"
        }
        let awaited =
            group.awaitsNodes
            ? " Start the missing nodes. If their data is permanently lost, run: "
            : " To accept the data loss, run: "
        return which + awaited
            + "carillon shard recover \(count == 1 ? "\(first)" : "--all") --accept-loss"
    }

    // MARK: Output

    /// Stuck shards as a table.
    static func table(_ groups: [StuckShards]) -> Table {
        var table = Table([
            .number("SHARDS"), .text("FIRST"), .text("ONLINE"), .text("MISSING"), .text("REASON"),
            .text("NUMBERS", wide: true),
        ])
        for group in groups {
            table.append([
                .init("\(group.shards.count)"), .init(group.shards.first.map { "\($0)" } ?? ""),
                .init(group.living.joined(separator: ", ")), .init(group.missing.joined(separator: ", ")),
                .init(group.reason, .yellow), .init(group.shards.map { "\($0)" }.joined(separator: " ")),
            ])
        }
        return table
    }

    /// The same for programs.
    static func json(_ groups: [StuckShards]) -> JSONValue {
        .array(
            groups.map { group in
                [
                    "shards": .array(group.shards.map { .integer($0) }),
                    "living": .array(group.living.map { .string($0) }),
                    "missing": .array(group.missing.map { .string($0) }), "reason": .string(group.reason),
                ]
            })
    }
}
