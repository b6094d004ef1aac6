import Delivery

/// The update tokens in use, by destination.
///
/// Freeing a million tokens in one turn would cost the node its lease. So the tokens of a name whose shard has moved
/// away are hidden at once and freed over the next turns. They may be added again meanwhile, under any name.
struct TokenTable {
    /// How many tokens each app and each producer has. A token counts against the producer that registered it here.
    struct Counts {
        var byApp: [UInt16: Int] = [:]
        var byProducer = Holdings()

        fileprivate mutating func add(_ entry: TokenEntry, _ change: Int) {
            byApp[entry.follower.destination.app, default: 0] += change
            byProducer.add(entry.producer, change)
        }
    }

    /// A few milliseconds' work. It is no less than a turn adopts, so that hidden tokens do not pile up.
    static let freedPerTurn = 4_000

    /// The token of each device that was named. A key holds its name, so no other name finds a hidden token here.
    private(set) var owners = LargeMap<TokenOwner, Destination>()
    private(set) var counts = Counts()
    /// Each shard's part of `counts`, so that a hand-over need not look at each token.
    private var countsByShard: [UInt16: Counts] = [:]
    private var entries = LargeMap<Destination, TokenEntry>()
    private var hiddenCount = 0
    /// The followers of names that have left, until they are freed.
    private var leaving: [[Follower]] = []

    var count: Int { entries.count - hiddenCount }
    var hasMoreToFree: Bool { !leaving.isEmpty }

    subscript(destination: Destination) -> TokenEntry? {
        @inline(__always) get {
            guard let entry = entries[destination], hiddenCount == 0 || !entry.name.hasLeft else { return nil }
            return entry
        }
    }

    /// The tokens among so many entries in no order, and whether there are no others.
    func some(lookingAt most: Int) -> (entries: [TokenEntry], isWhole: Bool) {
        (entries.prefix(most).map(\.value).filter { !$0.name.hasLeft }, entries.count <= most)
    }

    mutating func add(_ entry: TokenEntry) {
        let destination = entry.follower.destination
        if let former = entries.updateValue(entry, forKey: destination) { noteRemoval(of: former) }
        if !entry.device.isEmpty { owners.updateValue(destination, forKey: entry.owner) }
        count(entry, 1)
    }

    mutating func remove(_ destination: Destination) -> TokenEntry? {
        guard let entry = self[destination] else { return nil }
        entries.removeValue(forKey: destination)
        noteRemoval(of: entry)
        count(entry, -1)
        return entry
    }

    private mutating func count(_ entry: TokenEntry, _ change: Int) {
        counts.add(entry, change)
        countsByShard[entry.name.shard, default: Counts()].add(entry, change)
    }

    /// Stops counting the tokens of a shard, whose names the caller lets go of.
    mutating func uncount(shard: UInt16) {
        guard let part = countsByShard.removeValue(forKey: shard) else { return }
        counts.byProducer.remove(part.byProducer)
        for (app, count) in part.byApp { counts.byApp[app]? -= count }
    }

    /// Takes a name's followers from it and hides its tokens.
    mutating func letGo(of name: Name) {
        name.hasLeft = true
        hiddenCount += name.followers.tokenCount
        leaving += name.followers.tokensByInstance
        name.followers = Followers()
    }

    /// Frees one turn's share of the hidden tokens.
    mutating func freeSome() {
        guard hasMoreToFree else { return }
        for _ in 0..<Self.freedPerTurn {
            guard let last = leaving.indices.last, let follower = leaving[last].popLast() else { return }
            if leaving[last].isEmpty { leaving.removeLast() }
            // The token may have been added again, and then has another follower.
            let entry = entries.removeValue(forKey: follower.destination) { $0.follower === follower }
            if let entry { noteRemoval(of: entry) }
        }
    }

    private mutating func noteRemoval(of entry: TokenEntry) {
        if entry.name.hasLeft { hiddenCount -= 1 }
        if !entry.device.isEmpty { owners.removeValue(forKey: entry.owner) { $0 == entry.follower.destination } }
    }
}
