import CarillonActivityTypes
internal import Codes

/// Rules for data that a node stores but cannot serve, because its configuration lacks a section or its release is too
/// old.
extension NodeHealth {
    static func unknownApps(_ code: Code, haveUnsent: Bool) -> Rule {
        Rule(code) { facts in
            facts.unknownApps.filter { ($0.unsent > 0) == haveUnsent }.map { app in
                let counts = [
                    (app.unsent, "unsent event"), (app.keyCount, "key"), (app.tokens, "token"),
                    (app.channels, "channel"),
                ]
                let kept = counts.filter { $0.0 > 0 }.map { counted($0.0, $0.1) }.joined(separator: ", ")
                return (
                    "\(facts.name) \(app.name)",
                    "\(facts.name) has no [app.\(app.name)] section, but stores its \(kept)"
                )
            }
        }
    }

    static let withheld = Rule(.eventsWithheld) { facts in
        facts.withheld.map { held in
            let events = "\(facts.name) is holding events for \(counted(held.keyCount, "key"))"
            let reason = "no [producer.\(held.producer)] section authorizes them"
            let text = "\(events): \(reason); the first fails in \(held.millisecondsLeft / 1000) s"
            return ("\(facts.name) \(held.producer)", text)
        }
    }

    static let outdated = Rule(.nodeOutdated) { facts in
        var parts: [String] = []
        if facts.shardsTooNew > 0 { parts.append("cannot replicate \(counted(facts.shardsTooNew, "shard"))") }
        if facts.rowsTooNew > 0 { parts.append("skipped \(counted(facts.rowsTooNew, "row"))") }
        guard !parts.isEmpty else { return [] }
        return [(facts.name, "\(facts.name) \(parts.joined(separator: " and ")) written by a newer version")]
    }

    static func counted(_ count: Int, _ noun: String) -> String { "\(count) \(noun)\(count == 1 ? "" : "s")" }

    static let outliers = Rule(.nodeDiffers) { facts in
        facts.outliers.sorted { $0.key < $1.key }.map { node, names in
            let gaps: [String] = names.prefix(3).map { name in
                name.split(separator: ".").count == 2 ? "without [\(name)]" : "with another \(name)"
            }
            let more: String = names.count > gaps.count ? " (and \(names.count - gaps.count) more)" : ""
            return (node, "\(node) gets no shards, because it alone started \(gaps.joined(separator: " and "))\(more)")
        }
    }
}
