internal import CarillonGateway
import CarillonPrimitives

/// Limits audit lines per source and minute. Suppressed lines are counted, and the count is logged with the source's
/// next line or once it has gone quiet. Uses neither the log nor a clock.
///
/// Each kind of source has its own table, so a flood from many addresses cannot suppress lines about known callers.
///
/// Invariants:
/// - Each table has at most `accountsMax` sources, plus the account that all further sources share.
/// - An account's `leftOut` counts the lines suppressed since its last logged line. That count is returned once, by
///   `admit` or by `forgetQuiet`.
struct AuditPace {
    /// The kind of party that a line is about.
    enum Kind: CaseIterable {
        /// A caller authenticated by certificate or token.
        case named
        /// An unauthenticated caller, known by address.
        case stranger
        /// A node that forwards commands. Its lines count against the node, because it could invent callers' names and
        /// use up their allowance.
        case node
        /// A command that its client repeats until it succeeds.
        case retry
    }

    private struct Account {
        var limit: RateLimit
        var leftOut = 0
        var usedAt: Int64
    }

    /// The most sources tracked per kind; further sources share one allowance.
    static let accountsMax = 4096
    /// The most audit lines per minute about refused connections from one address.
    static let refusalsPerMinute = 10
    /// The most audit lines per minute about the sessions of one caller.
    static let sessionsPerMinute = 60
    /// The most audit lines per minute about one caller's forbidden commands, or the commands that one node forwards.
    static let commandsPerMinute = 1000
    /// A source is forgotten after this many milliseconds without a line.
    static let quietMilliseconds: Int64 = 60_000

    private var accounts: [Kind: [String: Account]] = [:]

    /// Counts one audit line against the limit of `source`. Returns nil if the line must be suppressed, otherwise the
    /// number of that source's lines that were suppressed since its last logged one.
    mutating func admit(_ source: String, _ kind: Kind = .named, perMinute: Int, now: Int64) -> Int? {
        let source = isTracked(source, kind) ? source : ""
        var account =
            accounts[kind]?[source]
            ?? Account(limit: RateLimit(perMinute, inMilliseconds: 60_000, burst: perMinute), usedAt: now)
        defer { accounts[kind, default: [:]][source] = account }
        account.usedAt = now
        guard account.limit.charge(now: BootTime(milliseconds: now)) else {
            account.leftOut += 1
            return nil
        }
        defer { account.leftOut = 0 }
        return account.leftOut
    }

    /// Rate-limits the audit line for a command. Returns nil to suppress it, or else the count of earlier suppressed
    /// lines. A permitted command from an authenticated caller of this node is never suppressed, because the caller
    /// could otherwise hide one among many harmless ones. The gateway limits those commands instead.
    mutating func takeCommand(of user: String, through node: String, wasAllowed: Bool, now: Int64) -> Int? {
        guard node.isEmpty else { return admit("command \(node)", .node, perMinute: Self.commandsPerMinute, now: now) }
        return wasAllowed && !user.isEmpty ? 0 : admit("command \(user)", perMinute: Self.commandsPerMinute, now: now)
    }

    /// Allows one audit line per minute for a failed command that its client keeps retrying. `attempt` is the line's
    /// whole content. Returns nil to suppress the line, or else the count of earlier suppressed repeats.
    mutating func takeRetry(_ attempt: String, now: Int64) -> Int? {
        isTracked(attempt, .retry) ? admit(attempt, .retry, perMinute: 1, now: now) : 0
    }

    private func isTracked(_ source: String, _ kind: Kind) -> Bool {
        accounts[kind]?[source] != nil || accounts[kind]?.count ?? 0 < Self.accountsMax
    }

    /// Rate-limits the audit line for a refused connection. Returns nil to suppress it, or else the count of earlier
    /// suppressed lines. Each `mistake` gets one line per address and minute, so that a client that retries many times
    /// a second cannot hide a different mistake of another client at the same address.
    mutating func takeRefusal(of mistake: String, from address: String, now: Int64) -> Int? {
        let source = address.isEmpty ? "unknown" : address
        // Check the address's limit first. Otherwise a client that presents a new public key on each connection would
        // fill `accounts`, which gets an entry for each mistake.
        if let account = accounts[.stranger]?[source] {
            var limit = account.limit
            guard limit.charge(now: BootTime(milliseconds: now)) else {
                return admit(source, .stranger, perMinute: Self.refusalsPerMinute, now: now)
            }
        }
        guard let same = admit("\(source) \(mistake)", .stranger, perMinute: 1, now: now) else { return nil }
        return admit(source, .stranger, perMinute: Self.refusalsPerMinute, now: now).map { $0 + same }
    }

    /// Forgets quiet sources, and returns those with suppressed lines that have not been reported yet.
    mutating func forgetQuiet(now: Int64) -> [(source: String, leftOut: Int)] {
        var told: [(source: String, leftOut: Int)] = []
        for kind in Kind.allCases {
            let quiet = (accounts[kind] ?? [:]).filter { now - $0.value.usedAt >= Self.quietMilliseconds }
            for (source, account) in quiet {
                accounts[kind]?[source] = nil
                if account.leftOut > 0 { told.append((source, account.leftOut)) }
            }
        }
        return told.sorted { $0.source < $1.source }
    }
}
