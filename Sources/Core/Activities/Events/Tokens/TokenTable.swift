package import CarillonActivityTypes
package import CarillonDelivery
package import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Wire

/// The update tokens in use, by destination.
///
/// Freeing a million tokens in one turn would cost the node its lease. So the tokens of a key whose shard has moved
/// away are hidden at once and freed over the next turns. They may be added again meanwhile, under any key.
///
/// Invariants:
/// - A destination has at most one entry, whether hidden or not.
/// - An entry is hidden exactly if its key `hasLeft`, and `hiddenCount` is the number of such entries.
/// - `count` and the lookups by destination and by name leave hidden entries out. A scan by position includes them.
///
/// It is a class, because a lookup in a struct would first copy all of its fields.
package final class TokenTable {
    /// How many update tokens each app and each producer has. A token counts for the producer that registered it with
    /// this node.
    struct Counts {
        var byApp: [UInt16: Int] = [:]
        var byProducer = ProducerUsage()

        fileprivate mutating func add(_ entry: TokenEntry, _ change: Int) {
            byApp[entry.destination.app, default: 0] += change
            byProducer.add(entry.producer, change)
        }
    }

    /// Wraps a token to serve as its own map key, so that the map stores only a pointer for it.
    private struct ByDestination: Hashable {
        let token: TokenEntry

        static func == (left: Self, right: Self) -> Bool { left.token === right.token }
        func hash(into hasher: inout Hasher) { token.destination.hash(into: &hasher) }
    }

    private struct ByOwner: Hashable {
        let token: TokenEntry

        static func == (left: Self, right: Self) -> Bool { left.token === right.token }
        func hash(into hasher: inout Hasher) { token.owner.hash(into: &hasher) }
    }

    /// The most entries in `sharedNotes`, which lets all tokens of one producer share a `TokenEntry.Notes` object.
    private static let sharedNotesMax = 1_024
    /// How many tokens of keys that this node no longer serves are freed in a turn, which takes a few milliseconds. It
    /// is at least as many as a turn loads, so that they do not pile up.
    static let freedPerTurn = 4_000

    /// The latest token of each named device, for each activity instance. A `TokenOwner` includes the `KeyState`, so a
    /// lookup for a key in use never finds a token of one that has left.
    private var owners = LargeMap<ByOwner, Void>()
    private var byUser = TokensByUser()
    private(set) var counts = Counts()
    /// Each shard's part of `counts`, so that a handoff need not look at each token.
    private var countsByShard: [UInt16: Counts] = [:]
    private var entries = LargeMap<ByDestination, Void>()
    private var sharedNotes: [[UInt8]: TokenEntry.Notes] = [:]
    private var hiddenCount = 0
    private var lastReported: TokenEntry?
    /// The tokens of keys that this node no longer serves, in one list for each instance, until they are freed.
    private var leaving: [[Subscriber]] = []

    package var count: Int { entries.count - hiddenCount }
    /// How many pairs of device and activity instance have a token, including tokens that only wait to be freed.
    var ownerCount: Int { owners.count }
    package var hasMoreToFree: Bool { !leaving.isEmpty }

    package subscript(destination: Destination) -> TokenEntry? {
        @inline(__always) get {
            guard let entry = find(destination), hiddenCount == 0 || !entry.keyState.hasLeft else { return nil }
            return entry
        }
    }

    /// Looks up the token of a lane's report about `keyState`. That rarely needs hashing, because most activities have
    /// one token, and the reports about a large audience come in the order of its tokens.
    func token(reported destination: Destination, for keyState: KeyState) -> TokenEntry? {
        if let likely = keyState.subscribers.token(destination, expectedAfter: lastReported) {
            lastReported = likely as? TokenEntry
        } else {
            lastReported = self[destination]
        }
        return lastReported
    }

    /// The latest update token that a device has registered for an activity instance.
    package subscript(owner: TokenOwner) -> TokenEntry? { owners.key(like: owner) { $0.token.owner == owner }?.token }

    /// The tokens of a device, or of all devices of the user if `pattern` names none, sorted by address.
    package func tokens(matching pattern: DeviceName) -> [TokenEntry] {
        let found = byUser.candidates(for: pattern).filter { token in
            var device = token.row.deviceName(app: token.destination.app)
            if !pattern.isNamed { device.device = [] }
            return device == pattern && !token.keyState.hasLeft
        }
        return found.sorted { $0.stored.bytes.lexicographicallyPrecedes($1.stored.bytes) }
    }

    /// The tokens that a device has for one instance, oldest first.
    package func tokens(of owner: TokenOwner, app: UInt16) -> [TokenEntry] {
        let own: [TokenEntry] = byUser.candidates(for: DeviceName(app: app, user: owner.user, device: owner.device))
            .filter { $0.keyState == owner.keyState && $0.owner == owner && !$0.row.isReplaced }
        return own.sorted {
            guard $0.registeredAtMilliseconds == $1.registeredAtMilliseconds else {
                return $0.registeredAtMilliseconds < $1.registeredAtMilliseconds
            }
            return $0.stored.bytes.lexicographicallyPrecedes($1.stored.bytes)
        }
    }

    private func find(_ destination: Destination) -> TokenEntry? {
        entries.key(like: destination) { $0.token.destination == destination }?.token
    }

    /// The upper bound of positions for `token(at:)`. Unlike `count`, it includes tokens that only wait to be freed.
    package var positionCount: Int { entries.count }

    package func token(at position: Int) -> TokenEntry { entries.entry(at: position).key.token }

    /// Of up to `most` tokens, in no order, those whose user and device ID are wanted and whose key is still here.
    package func some(
        scanning most: Int, where isWanted: (ArraySlice<UInt8>, ArraySlice<UInt8>) -> Bool = { _, _ in true }
    ) -> [TokenEntry] {
        entries.prefix(most).compactMap { entry in
            let token: TokenEntry = entry.key.token
            let (user, device): (ArraySlice<UInt8>, ArraySlice<UInt8>) = token.deviceParts
            return isWanted(user, device) && !token.keyState.hasLeft ? token : nil
        }
    }

    /// Creates the entry of a token that has been sent nothing, and adds it to this table and to its key. `destination`
    /// must share the storage of the token's row (`Destination.moved(into:)`).
    func add(_ destination: Destination, _ row: TokenRow, to keyState: KeyState) -> TokenEntry {
        let destination: Destination = destination.with(row.environment)
        let entry = TokenEntry(destination, instance: row.instance, of: keyState, notes: notes(of: row.producer))
        entry.setServed(false)
        keyState.add(entry, to: row.instance)
        assert(find(destination)?.keyState.hasLeft != false, "a destination has two entries")
        if let hidden = find(destination) { drop(hidden) }
        entries.updateValue((), forKey: ByDestination(token: entry))
        if !row.device.isEmpty, !row.isReplaced {
            index(entry, as: TokenOwner(keyState: keyState, instance: row.instance, user: row.user, device: row.device))
        }
        byUser.add(entry, on: row.deviceName(app: destination.app))
        count(entry, 1)
        return entry
    }

    /// Makes the entry its device's latest token, unless the device has given it up for the one that is.
    private func index(_ entry: TokenEntry, as owner: TokenOwner) {
        if let latest = self[owner] {
            guard !latest.row.formerTokens.contains(TokenRow.mark(of: entry.destination)) else { return }
            owners.removeValue(forKey: ByOwner(token: latest))
        }
        owners.updateValue((), forKey: ByOwner(token: entry))
    }

    private func notes(of producer: [UInt8]) -> TokenEntry.Notes {
        if let known = sharedNotes[producer] { return known }
        if sharedNotes.count == Self.sharedNotesMax { sharedNotes = [:] }
        let made = TokenEntry.Notes(TokenEntry.Notes.Fields(producer: producer))
        sharedNotes[producer] = made
        return made
    }

    func remove(_ destination: Destination) -> TokenEntry? {
        guard let entry = self[destination] else { return nil }
        drop(entry)
        count(entry, -1)
        return entry
    }

    private func count(_ entry: TokenEntry, _ change: Int) {
        counts.add(entry, change)
        countsByShard[entry.keyState.shard, default: Counts()].add(entry, change)
    }

    /// Subtracts a shard's tokens from `counts`. The caller must pass each of the shard's keys to `letGo`.
    func uncount(shard: UInt16) {
        guard let part = countsByShard.removeValue(forKey: shard) else { return }
        counts.byProducer.remove(part.byProducer)
        for (app, count) in part.byApp { counts.byApp[app]? -= count }
    }

    /// Detaches a key's subscribers, and hides its tokens until `freeSome` frees them.
    func letGo(of keyState: KeyState) {
        hiddenCount += keyState.subscribers.tokenCount
        leaving += keyState.leave()
    }

    /// Breaks the reference cycles between tokens and keys, so that both can be freed with the table.
    func dissolve() {
        for entry in entries.all { entry.key.token.keyState.leave() }
    }

    /// Frees up to `freedPerTurn` tokens of keys that this node no longer serves.
    func freeSome() {
        guard hasMoreToFree else { return }
        for _ in 0..<Self.freedPerTurn {
            guard let last = leaving.indices.last, let subscriber = leaving[last].popLast() else { return }
            if leaving[last].isEmpty { leaving.removeLast() }
            if let entry = subscriber as? TokenEntry { drop(entry) }
        }
    }

    /// Removes an entry from the indexes. Does nothing if it is gone already, as when its key has left and its
    /// destination was added again.
    private func drop(_ entry: TokenEntry) {
        guard entries.removeValue(forKey: ByDestination(token: entry)) != nil else { return }
        if entry === lastReported { lastReported = nil }
        if entry.keyState.hasLeft { hiddenCount -= 1 }
        let row: TokenRow = entry.row
        let wasLatest: Bool = owners.removeValue(forKey: ByOwner(token: entry)) != nil
        byUser.remove(entry, on: row.deviceName(app: entry.destination.app))
        // Tokens that name a run may stand side by side, because any of them could be of the live card.
        guard wasLatest, row.run != nil, entry.keyState.isUsed, !entry.keyState.hasLeft,
            entry.keyState.subscribers.tokenCount(of: row.instance) > 1,
            let next = tokens(of: entry.owner, app: entry.destination.app).last
        else { return }
        owners.updateValue((), forKey: ByOwner(token: next))
    }
}
