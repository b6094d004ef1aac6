internal import CarillonAPI
internal import CarillonOverview
internal import CarillonTerminal
internal import LiveActivity

/// The newest placement, combined with the state that each node reports for its shards.
struct ShardView {
    /// One shard, with the state that its owner reports, which is empty if the owner did not answer.
    typealias Row = ShardsReport.Row

    /// A node's share.
    struct Share: Equatable {
        var owned = 0
        var replicas = 0
        var active = 0
        var opening = 0
        var closed = 0
        var behind = 0
        var epochMax: Int64 = 0
    }

    /// Every shard in order.
    let rows: [Row]
    /// The shards that no node can serve, according to the coordinator; nil when it did not answer.
    let stuck: [StuckShards]?
    /// The shard of the key that was asked for.
    let key: Row?
    /// By name of the node.
    let shares: [(name: String, share: Share)]

    /// The shards that their owners serve.
    var served: [Int64] { rows.filter { $0.state == "active" }.map(\.shard) }

    /// The epoch of each shard.
    var epochs: [Int64: Int64] { Dictionary(rows.map { ($0.shard, $0.epoch) }, uniquingKeysWith: max) }

    /// `stuck`, narrowed to one shard if one is given.
    func stuckGroups(of shard: UInt16?) -> [StuckShards]? {
        guard let shard else { return stuck }
        return stuck?.compactMap { $0.only(Int64(shard)) }
    }

    /// nil when no document has shards. The newest placement counts: the one with the highest epochs.
    init?(_ responses: [NodeResponse], _ documents: [JSONValue]) {
        func weight(_ rows: [Row]) -> Int64 { rows.reduce(0) { $0 + $1.epoch } }
        let reports: [ShardsReport] = documents.map { ShardsReport(json: $0) }
        guard let newest = reports.compactMap(\.shards).max(by: { weight($0) < weight($1) }) else { return nil }
        let words = Self.words(responses)
        rows = newest.map { Self.row($0, words) }
        key = reports.compactMap(\.key).max { $0.epoch < $1.epoch }.map { Self.row($0, words) }
        shares = Self.shares(rows, words)
        stuck = reports.compactMap(\.stuck).first
    }

    private static func row(_ reported: Row, _ words: [String: [Int64: String]]) -> Row {
        var row: Row = reported
        row.state = words[row.owner]?[row.shard] ?? ""
        return row
    }

    /// The reported shard states, by node name and shard.
    private static func words(_ responses: [NodeResponse]) -> [String: [Int64: String]] {
        var words: [String: [Int64: String]] = [:]
        for response in responses {
            guard let document = response.document else { continue }
            let report = ShardsReport(json: document)
            for row in report.shards ?? [] { words[report.node ?? response.name, default: [:]][row.shard] = row.state }
        }
        return words
    }

    private static func shares(_ rows: [Row], _ words: [String: [Int64: String]]) -> [(name: String, share: Share)] {
        var shares: [String: Share] = [:]
        for row in rows {
            var share = shares[row.owner, default: Share()]
            share.owned += 1
            share.epochMax = max(share.epochMax, row.epoch)
            switch row.state {
            case "active": share.active += 1
            case "opening", "waiting": share.opening += 1
            case "closed": share.closed += 1
            default: break
            }
            shares[row.owner] = share
            for name in row.replicas {
                shares[name, default: Share()].replicas += 1
                if words[name]?[row.shard] == "behind" { shares[name, default: Share()].behind += 1 }
            }
        }
        return shares.sorted { $0.key < $1.key }.filter { !$0.key.isEmpty }.map { ($0.key, $0.value) }
    }
}

extension ShardView {
    /// A table of some shards.
    func table(of rows: [Row]) -> Table {
        var table = Table([
            .number("SHARD"), .text("OWNER"), .text("REPLICAS"), .number("EPOCH"), .text("STATE"),
        ])
        for row in rows {
            table.append([
                .init("\(row.shard)"), .init(row.owner), .init(row.replicas.joined(separator: " ")),
                .init("\(row.epoch)"), .init(row.state, row.state == "active" ? .green : .yellow),
            ])
        }
        return table
    }

    /// A shard for programs.
    func object(_ row: Row) -> JSONValue {
        [
            "shard": .integer(row.shard), "owner": .string(row.owner),
            "replicas": .array(row.replicas.map { .string($0) }), "epoch": .integer(row.epoch),
            "state": .string(row.state),
        ]
    }

    /// The shares of all nodes as a table.
    var summary: Table {
        var table = Table([
            .text("NODE"), .number("OWNED"), .number("ACTIVE"), .number("OPENING"), .number("CLOSED"),
            .number("REPLICAS"), .number("BEHIND"), .number("EPOCH"),
        ])
        for (name, share) in shares {
            let metrics = [share.owned, share.active, share.opening, share.closed, share.replicas, share.behind]
            table.append([.init(name)] + metrics.map { .init(Humanized.count($0)) } + [.init("\(share.epochMax)")])
        }
        return table
    }

    /// The same for programs.
    var summaryJSON: JSONValue {
        .array(
            shares.map { name, share in
                [
                    "node": .string(name), "owned": .count(share.owned), "active": .count(share.active),
                    "opening": .count(share.opening), "closed": .count(share.closed), "copies": .count(share.replicas),
                    "behind": .count(share.behind), "epoch_max": .integer(share.epochMax),
                ]
            })
    }
}
