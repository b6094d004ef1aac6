internal import LiveActivity

/// The cards that an iPhone's app has seen, and why each stopped. It follows the rules of the kit's `CardLedger`.
struct AppLedger {
    enum Status: String {
        case running, ended, dismissed, closed, removed, vanished
        /// Another card of the same name took its place. It is listed as `removed`.
        case replaced

        var isRefusal: Bool { self == .dismissed || self == .vanished || self == .closed }
    }

    struct Entry {
        /// The simulator's index of the card.
        let index: Int
        var card: CardIdentity
        let firstSeen: Int64
        var token: String?
        var status: Status = .running
        var stoppedAt: Int64?
    }

    private static let listingMilliseconds: Int64 = 3_600_000
    private static let listedMax: Int = 64
    private static let tokenWaitMilliseconds: Int64 = 10_000
    private static let crossingMilliseconds: Int64 = 600_000

    /// Ordered by instance, then generation, then arrival.
    private(set) var entries: [Entry] = []

    var running: [Entry] { entries.filter { $0.status == .running } }
    /// For each name, the newest card that has not been replaced.
    var current: [Entry] { Self.lastOfEachName(entries.filter { $0.status != .replaced }) }

    /// The running cards, each name's newest, and those that were refused.
    var list: AppRequest {
        let newest = Set<Int>(Self.lastOfEachName(entries).map(\.index))
        let listed: [Entry] = entries.filter {
            newest.contains($0.index) || $0.status == .running || $0.status.isRefusal
        }
        .sorted { $0.stoppedAt ?? .max > $1.stoppedAt ?? .max }
        return .cards(listed.prefix(Self.listedMax).map(\.listing))
    }

    /// The ledger as it will be once the pushed cards that have a token have replaced the app's own.
    var settled: AppLedger {
        var ledger: AppLedger = self
        for pushed in running where pushed.card.generation > 0 && pushed.token != nil {
            ledger.entries.removeAll {
                $0.card.activity == pushed.card.activity && $0.card.generation == 0 && $0.status == .running
            }
        }
        return ledger
    }

    /// Lets the app's own card take the place of a pushed one without a token. Returns the cards to remove.
    mutating func preferOwnCards(now: Int64) -> [Int] {
        var replaced: [Int] = []
        for pushed in current where pushed.status == .running && pushed.token == nil && !pushed.card.isOnChannel {
            let earliest: Int64 = pushed.firstSeen - (pushed.card.generation == 1 ? Self.crossingMilliseconds : 0)
            let twin: Entry? = running.last {
                $0.card.activity == pushed.card.activity && $0.card.generation == 0 && $0.token != nil
                    && [nil, pushed.card.instance].contains($0.card.instance) && $0.firstSeen >= earliest
            }
            guard now >= pushed.firstSeen + Self.tokenWaitMilliseconds, var own = twin else { continue }
            own.card = pushed.card
            entries = entries.filter { $0.index != own.index }.flatMap { $0.index == pushed.index ? [$0, own] : [$0] }
            replaced.append(pushed.index)
        }
        return replaced
    }

    mutating func add(_ card: CardIdentity, index: Int, now: Int64) {
        for (place, old) in entries.enumerated() where old.card.activity == card.activity && old.status != .running {
            // The server may have sent this card before it learned of the refusal.
            let stands: Bool =
                old.status.isRefusal && old.card.instance == card.instance && old.card.generation < card.generation
            if !stands { entries[place].status = .replaced }
        }
        let next: Int? = entries.firstIndex {
            ($0.card.instance ?? 0, $0.card.generation) > (card.instance ?? 0, card.generation)
        }
        entries.insert(Entry(index: index, card: card, firstSeen: now), at: next ?? entries.count)
    }

    mutating func setToken(_ token: String?, of index: Int) {
        if let place = entries.firstIndex(where: { $0.index == index }) { entries[place].token = token }
    }

    /// Only the first cause counts. A card with a running twin was replaced, whatever stopped it.
    mutating func stop(_ index: Int, as cause: Status, now: Int64) {
        guard let place = entries.firstIndex(where: { $0.index == index && $0.status == .running }) else { return }
        let hasTwin: Bool = running.count { $0.card.activity == entries[place].card.activity } > 1
        entries[place].status = hasTwin && cause != .closed ? .replaced : cause
        entries[place].stoppedAt = now
    }

    mutating func forgetOld(now: Int64) {
        entries.removeAll { now - ($0.stoppedAt ?? now) > Self.listingMilliseconds }
    }

    private static func lastOfEachName(_ entries: [Entry]) -> [Entry] {
        var names: Set<String> = []
        return entries.reversed().filter { names.insert($0.card.activity).inserted }
    }
}

extension AppLedger.Entry {
    private var instance: JSONValue { card.instance.map { .integer($0) } ?? .null }

    fileprivate var listing: JSONValue {
        [
            "activity": .string(card.activity), "instance": .integer(card.instance ?? 1),
            "generation": .integer(card.generation),
            "status": .string(status == .replaced ? "removed" : status.rawValue),
        ]
    }

    var check: AppRequest {
        AppRequest(
            subject: "check/\(card.activity)/\(card.instance ?? 0)/\(card.generation)",
            path: AppRequest.path(card.activity, "cards/check"),
            fields: ["instance": instance, "generation": .integer(card.generation)], mayWait: true, checkedCard: index)
    }

    /// The registration of a running card's token or the removal of a stopped card, if there is one to send.
    func report(environment: String) -> AppRequest? {
        guard card.isKnownToServer else { return nil }
        let subject: String = "activity/\(card.activity)"
        let generation: JSONValue = .integer(card.generation)
        guard status == .running else {
            let reason: JSONValue = status == .dismissed ? "dismissed" : "ended"
            return AppRequest(
                subject: subject, path: AppRequest.path(card.activity, "tokens/remove"),
                fields: ["instance": instance, "generation": generation, "reason": reason])
        }
        guard let token else { return nil }
        let fields: JSONValue = [
            "instance": instance, "generation": generation, "token": .string(token),
            "environment": .string(environment),
        ]
        return AppRequest(
            subject: subject, path: AppRequest.path(card.activity, "tokens"), fields: fields, mayWait: true)
    }
}
