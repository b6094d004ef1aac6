import Wire

/// How much of a cluster-wide rate limit a node wants, in parts of `BudgetShare.whole`, and how much has priority.
///
/// A lease request carries it as up to three entries for one app: `all`, `urgent + starts`, and `urgent`. A coordinator
/// of release 0.4 grants a share for each entry and counts the largest, which is the one that the node uses.
struct WantedShare {
    let all: Int
    /// The part of `all` that is for alerts, ends and important events, which are served first.
    let urgent: Int
    /// The part of `all` that is for Android starts, which are served after `urgent` and before plain updates.
    let starts: Int

    init(all: Int, urgent: Int, starts: Int) {
        self.all = all
        self.urgent = min(urgent, all)
        self.starts = min(starts, all - min(urgent, all))
    }

    func entries(for app: String) -> [BudgetShare] {
        ([all] + [urgent + starts, urgent].filter { $0 > 0 }).map { BudgetShare(app: app, parts: UInt32(clamping: $0)) }
    }

    static func byApp(_ entries: [BudgetShare]) -> [String: WantedShare] {
        Dictionary(grouping: entries, by: \.app).mapValues { entries in
            let parts: [Int] = entries.map { Int($0.parts) } + [0, 0]
            return WantedShare(all: parts[0], urgent: parts[2], starts: max(0, parts[1] - parts[2]))
        }
    }
}
