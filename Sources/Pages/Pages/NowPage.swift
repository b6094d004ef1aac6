internal import Codes
internal import LiveActivity
internal import Overview
internal import Wire

/// The first screen: does every phone show the truth?
struct NowPage {
    let known: Knowledge
    private let health: ClusterHealth
    /// The names that wait, the worst first.
    private let waiting: [NameRow]
    private let stages: [String: Times]
    let verdict: Headline

    init(_ known: Knowledge) {
        self.known = known
        health = ClusterHealth(known.nodes)
        let answers = known.answers { $0.subject == .waiting }
        waiting = answers.flatMap { node, document in
            (document["names"]?.array ?? []).map { NameRow($0, node: node) }
        }.sorted { ($0.unsent ?? 0, $1.name) > ($1.unsent ?? 0, $0.name) }
        var stages: [String: Times] = [:]
        for stage in answers.flatMap({ $0.document["stages"]?.object ?? [] }) {
            stages[stage.name, default: Times()].add(stage.value)
        }
        self.stages = stages
        verdict = Headline(known, waiting, health)
    }

    var body: HTML {
        let question: HTML = "Does every phone show the truth?"
        let title: HTML = health.isHealthy ? "Worth knowing" : "What is wrong, and what to do"
        return """
            <div class="first">
            \(.answer(verdict.mood.rawValue, about: question, "\(verdict.word)", verdict.sentence))
            \(.troubles(title, health.troubles, atMost: 6))
            \(NodeStrip(known).body)
            </div>
            \(waits)
            \(Undelivered(known, .missed).table)
            \(figures)
            <div class="pair">
            \(way)
            \(answers)
            </div>
            """
    }

    // MARK: Figures

    private var figures: HTML {
        var (ack, apns) = (Times(), Times())
        for node in known.nodes {
            guard let document = node.document else { continue }
            let before = known.earlier[node.name]
            ack.add(document["stages"]?["replicate"]?["ack_counts"])
            ack.subtract(before?["stages"]?["replicate"]?["ack_counts"])
            for app in document["apps"]?.array ?? [] {
                apns.add(app["latency_counts"])
                apns.subtract(before?["apps"]?.array?.first { $0.text("app") == app.text("app") }?["latency_counts"])
            }
        }
        let oldest = waiting.first?.unsent ?? 0
        let rate = known.rate("stages", "replicate", "accepted").map { Figure.rate($0) } ?? "…"
        return """
            <dl class="figures">
            <div><dt>Oldest unsent state</dt><dd>\(Figure.duration(oldest))</dd></div>
            <div><dt>Events a second</dt><dd>\(rate)</dd></div>
            <div><dt>On enough disks after</dt>\(Self.spread(ack))</div>
            <div><dt>Answer of APNs after</dt>\(Self.spread(apns))</div>
            </dl>
            """
    }

    /// The median and the 99th percentile.
    private static func spread(_ times: Times) -> HTML {
        guard let half = times.percentile(0.5), let most = times.percentile(0.99) else {
            return "<dd class=\"none\">–</dd><dd class=\"more\">none was counted</dd>"
        }
        return """
            <dd>\(Figure.duration(microseconds: half))</dd>
            <dd class="more">99 % within \(Figure.duration(microseconds: most))</dd>
            """
    }

    // MARK: Tables

    private var waits: HTML {
        // Leave out short waits, which would make the table flicker with every refresh.
        let late = waiting.filter(\.isLate)
        guard !late.isEmpty else { return "" }
        let rows = late.prefix(8).map { row -> HTML in
            """
            <tr><th scope="row">\(row.link)</th><td>\(row.wait.capitalisedFirst)</td>
            <td class="number">\(Figure.duration(row.unsent ?? 0))</td></tr>
            """
        }
        return .section("What waits longest", .table([.text("Name"), .text("Why"), .number("Waits")], rows))
    }

    private static let stageWords: [(stage: String, meaning: String, path: [String])] = [
        ("ingest", "read and checked", ["stages", "ingest", "events"]),
        ("route", "with its owner", ["stages", "route", "events"]),
        ("replicate", "on enough disks", ["stages", "replicate", "accepted"]),
        ("admit", "its turn has come", ["stages", "admit", "released"]),
        ("dispatch", "on its way to Apple", ["stages", "dispatch", "offered"]),
        ("settle", "taken by Apple", ["stages", "settle", "reports"]),
    ]

    /// The six stages. Times count from the arrival of an event.
    private var way: HTML {
        let longest = stages.values.compactMap { $0.percentile(0.99) }.max() ?? 0
        let rows = Self.stageWords.map { stage, meaning, path -> HTML in
            let rate = known.documents.isEmpty ? nil : rate(path)
            let half = stages[stage]?.percentile(0.5)
            let most = stages[stage]?.percentile(0.99)
            return """
                <tr><th scope="row">\(stage.capitalisedFirst)<small>\(meaning)</small></th>
                <td class="number">\(rate.map { Figure.rate($0) } ?? "…")</td>
                <td class="number">\(half.map { Figure.duration($0 / 1000) } ?? "–")</td>
                <td class="number">\(most.map { Figure.duration($0 / 1000) } ?? "–")</td>
                <td class="bar">\(Bar.spread(half ?? 0, most ?? 0, of: longest))</td></tr>
                """
        }
        let columns: [Column] = [
            .text("Stage"), .number("A second"), .number("Half within"), .number("99 % within"), .picture,
        ]
        return .section("The way of an event", .table(columns, rows, kind: "stages"))
    }

    private func rate(_ path: [String]) -> Double? {
        known.rate(path[0], path[1], path[2])
    }

    private var answers: HTML {
        let answers = APNsAnswers(known)
        return """
            <section><h2>What APNs answered</h2>\(answers.table)
            <p class="after"><a href="/console/apns">Connections and reasons</a></p></section>
            """
    }
}

/// The answer to "Does every phone show the truth?", in words.
struct Headline {
    enum Mood: String {
        case good, late, bad
    }

    /// A longer wait is unhealthy; `carillon status` uses the same limit.
    private static let lateMilliseconds: Int64 = 15_000

    /// Warnings that mean that phones lack states. Refused events are reported per name by `Undelivered` instead.
    private static let lacking: [Code] = [.channelsReplaced, .tokensDied, .startsSilent, .destinationsLate]

    let mood: Mood
    let word: String
    let sentence: HTML

    init(_ known: Knowledge, _ waiting: [NameRow], _ health: ClusterHealth) {
        let names = known.sum("stages", "route", "keys")
        let late = waiting.filter(\.isLate)
        let (used, refused) = (
            known.sum("stages", "route", "tokens"), known.sum("stages", "route", "tokens_quarantined")
        )
        let unserved = health.troubles.first { [.shardsUnserved, .shardsStuck, .clusterUnmade].contains($0.code) }
        if let worst = late.first, (worst.unsent ?? 0) > Self.lateMilliseconds {
            (mood, word) = (.bad, "No.")
            sentence = """
                Phones that follow \(worst.link) have lacked its newest state for \
                \(Figure.duration(worst.unsent ?? 0)): \(worst.wait).
                """
        } else if let unserved {
            (mood, word) = (.bad, "Not all of them.")
            sentence = "\(unserved.text)."
        } else if let missed = Undelivered(known, .missed).sentence {
            (mood, word) = (.bad, "Not all of them.")
            sentence = missed
        } else if let silent = health.troubles.first(where: { [.nodeSilent, .nodeUnasked].contains($0.code) }),
            !late.isEmpty
        {
            (mood, word) = (.late, "Most of them.")
            sentence = "\(silent.text). Other nodes are taking over its names."
        } else if let worst = late.first {
            (mood, word) = (.late, "Nearly.")
            sentence = """
                \(worst.link) has waited for \(Figure.duration(worst.unsent ?? 0)): \(worst.wait).
                """
        } else if let silent = known.silent(where: { $0.subject == .waiting }).first {
            (mood, word) = (.late, "Not known.")
            sentence = "\(silent) did not say what its names wait for. Nothing that the other nodes know waits."
        } else if let warning = health.troubles.first(where: { Self.lacking.contains($0.code) }) {
            (mood, word) = (.late, "Not all of them.")
            sentence = "Some phones may lack states, because \(warning.text)."
        } else if let reason = health.reasons.first {
            (mood, word) = (.late, "So far.")
            sentence = "Nothing waits, but \(reason)."
        } else if refused > used {
            (mood, word) = (.late, "Not all of them.")
            sentence = """
                APNs refuses \(Figure.count(refused, "token")) and takes \(Figure.count(used)): those phones get \
                nothing. Mostly <code>environment</code> or <code>bundle_id</code> is not that of their app.
                """
        } else if let tokenless = Undelivered(known, .tokenless).sentence {
            (mood, word) = (.good, "All that can be reached.")
            sentence = "\(tokenless)\(health.isHealthy ? "" : " Something else is wrong, too." as HTML)"
        } else if names == 0 {
            (mood, word) = (.good, "There is nothing to show yet.")
            sentence = "<a href=\"/console/publish\">Publish an event</a>, and this page says who has it."
        } else {
            (mood, word) = (.good, "Yes.")
            sentence = Self.yes(known, names: names, refused: refused, isHealthy: health.isHealthy)
        }
    }

    private static func yes(_ known: Knowledge, names: Int64, refused: Int64, isHealthy: Bool) -> HTML {
        let all = names == 1 ? "the one name" : "each of \(Figure.count(names)) names"
        var words: HTML = "The newest state of \(all) has left for its phones, or leaves within moments."
        if refused > 0 { words += " Except for \(Figure.count(refused, "token")) that APNs refuses." }
        var earlier: Int64 = 0
        for (_, document) in known.answers(where: { $0.subject == .waiting }) {
            earlier += document.figure("missed_earlier_count")
        }
        if earlier > 0 { words += " Not counted: \(Figure.count(earlier, "name")) undelivered for over 15 minutes." }
        if !isHealthy { words += " Something else is wrong all the same." }
        return words
    }
}

extension String {
    /// The string with its first letter in upper case.
    var capitalisedFirst: String { prefix(1).uppercased() + dropFirst() }
}
