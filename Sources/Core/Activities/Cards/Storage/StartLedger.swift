import CarillonActivityTypes
import CarillonPrimitives

/// The start records of one activity instance: one for each device, in the order in which they were added.
///
/// An instance may have millions, so a record is packed into 24 bytes and its device's name. These invariants hold:
/// - Records are only appended. A record's *ordinal*, its index here, stays the same until the ledger is loaded again.
/// - An erased record loses its name and card, so that no lookup finds it, but it still counts in `totals`.
/// - `revokedUsers` lists exactly the records whose stored card is revoked for the whole user.
struct StartLedger: RandomAccessCollection {
    /// A status without its time. `reason` is an index into `reasons`.
    fileprivate struct Code: Hashable {
        var state: StartState
        var marks: CardMarks
        var reason: UInt8
    }

    fileprivate struct Entry {
        var since: WallTime
        var nameOffset: Int
        var userLength: UInt8
        var deviceLength: UInt8
        var code: Code
    }

    /// The records without their index and totals.
    struct Packed {
        fileprivate let records: [(entry: Entry, card: StoredCard?)]
        fileprivate let names: [UInt8]
        fileprivate let reasons: [String]

        var count: Int { records.count }
        var hasCards: Bool { records.contains { $0.card != nil } }
    }

    let app: UInt16
    let instance: UInt32
    /// Whether a record is of a device without a user.
    private(set) var hasAnonymous: Bool = false
    /// For each user whose cards a producer has ended, the positions of that user's revoked records.
    private(set) var revokedUsers: [[UInt8]: [Int]] = [:]
    /// The same for cards that await their restart, which a later end for the user must reach even after a sign-out.
    private(set) var restartedUsers: [[UInt8]: [Int]] = [:]
    /// How many records are `joined` through an older card, while its successor has yet to report its own token.
    private(set) var successorCount: Int = 0
    /// The user and device IDs of all records.
    private(set) var ids = IDFilter()
    private var entries: [Entry] = []
    /// Each record's card, by position. It stays empty until a record has one, and may be shorter than `entries`.
    private var cards: [StoredCard?] = []
    private var names: [UInt8] = []
    private var index = HashIndex()
    private var reasons: [String] = [""]
    private var counts: [(code: Code, count: Int)] = []

    init(app: UInt16, instance: UInt32) {
        self.app = app
        self.instance = instance
    }

    var startIndex: Int { 0 }
    var endIndex: Int { entries.count }

    subscript(ordinal: Int) -> DeviceStart {
        let status = status(at: ordinal)
        return DeviceStart(
            name: device(at: ordinal), instance: instance, state: status.state, sinceMilliseconds: status.since,
            reason: status.reason, card: storedCard(at: ordinal))
    }

    /// How many records have each status.
    var totals: [(status: StoredStatus, count: Int)] {
        counts.filter { $0.count > 0 }.map { (status($0.code), $0.count) }
    }

    func contains(state: StartState) -> Bool { counts.contains { $0.code.state == state && $0.count > 0 } }

    @inline(__always)
    func status(at ordinal: Int) -> StoredStatus { status(entries[ordinal].code, since: entries[ordinal].since) }

    /// Inlined, because a call copies the ledger.
    @inline(__always)
    func record(at ordinal: Int) -> CardRecord { CardRecord(status(at: ordinal), storedCard(at: ordinal)) }

    var hasCards: Bool { !cards.isEmpty }

    @inline(__always)
    func card(at ordinal: Int) -> Card? { storedCard(at: ordinal)?.card }

    @inline(__always)
    func storedCard(at ordinal: Int) -> StoredCard? { ordinal < cards.count ? cards[ordinal] : nil }

    mutating func setCard(_ card: StoredCard?, at ordinal: Int) {
        let old: StoredCard.Fate = storedCard(at: ordinal)?.fate ?? .unchanged
        let new: StoredCard.Fate = card?.fate ?? .unchanged
        if old != new {
            let user: [UInt8] = device(at: ordinal).user
            func update(_ index: inout [[UInt8]: [Int]], of fate: StoredCard.Fate) {
                if new == fate { index[user, default: []].append(ordinal) }
                if old == fate { index[user]?.removeAll { $0 == ordinal } }
                if index[user]?.isEmpty == true { index[user] = nil }
            }
            update(&revokedUsers, of: .revokedForUser)
            if !user.isEmpty { update(&restartedUsers, of: .restarted) }
        }
        countSuccessor(at: ordinal, -1)
        while card != nil, cards.count <= ordinal { cards.append(nil) }
        if ordinal < cards.count { cards[ordinal] = card }
        countSuccessor(at: ordinal, 1)
    }

    private mutating func countSuccessor(at ordinal: Int, _ change: Int) {
        guard ordinal < cards.count, entries[ordinal].code.state == .joined else { return }
        if cards[ordinal]?.card.awaitsOwnToken == true { successorCount += change }
    }

    @inline(__always)
    func device(at ordinal: Int) -> DeviceName {
        withName(at: ordinal) { [app] in DeviceName(app: app, user: Array($0), device: Array($1)) }
    }

    func ordinal(of name: DeviceName) -> Int? {
        name.withParts { user, device in
            index.position(hash: Self.hash(user, device)) { ordinal in
                withName(at: ordinal) { $0.elementsEqual(user) && $1.elementsEqual(device) }
            }
        }
    }

    /// Calls `body` with the record's user ID and device ID, without copying them.
    @inline(__always)
    func withName<Result>(at ordinal: Int, _ body: (UnsafeRawBufferPointer, UnsafeRawBufferPointer) -> Result) -> Result
    {
        let entry = entries[ordinal]
        let middle = entry.nameOffset + Int(entry.userLength)
        return names.withUnsafeBytes { all in
            body(
                UnsafeRawBufferPointer(rebasing: all[entry.nameOffset..<middle]),
                UnsafeRawBufferPointer(rebasing: all[middle..<middle + Int(entry.deviceLength)]))
        }
    }

    /// Adds the record of a device that has none.
    mutating func append(user: UnsafeRawBufferPointer, device: UnsafeRawBufferPointer, _ status: StoredStatus) {
        let code = code(status)
        if !device.isEmpty { index.insert(hash: Self.hash(user, device), position: entries.count) }
        entries.append(
            Entry(
                since: status.since, nameOffset: names.count, userLength: UInt8(user.count),
                deviceLength: UInt8(device.count), code: code))
        hasAnonymous = hasAnonymous || user.isEmpty && !device.isEmpty
        ids.insert(user)
        ids.insert(device)
        names += user
        names += device
        count(code, 1)
    }

    var packed: Packed {
        Packed(
            records: indices.map { (entries[$0], storedCard(at: $0)) }, names: names.map(\.self),
            reasons: reasons.count > 1 ? reasons : [])
    }

    /// Fills an empty ledger.
    mutating func append(_ packed: Packed) {
        if !packed.reasons.isEmpty { reasons = packed.reasons }
        for (entry, card) in packed.records {
            let middle: Int = entry.nameOffset + Int(entry.userLength)
            let name = DeviceName(
                app: app, user: Array(packed.names[entry.nameOffset..<middle]),
                device: Array(packed.names[middle...].prefix(Int(entry.deviceLength))))
            name.withParts { append(user: $0, device: $1, status(entry.code, since: entry.since)) }
            setCard(card, at: count - 1)
        }
    }

    mutating func eraseName(at ordinal: Int) {
        setCard(nil, at: ordinal)
        index.remove(hash: withName(at: ordinal, Self.hash), position: ordinal)
        entries[ordinal].userLength = 0
        entries[ordinal].deviceLength = 0
    }

    mutating func set(_ status: StoredStatus, at ordinal: Int) {
        let code = code(status)
        count(entries[ordinal].code, -1)
        count(code, 1)
        assert(counts.reduce(0) { $0 + $1.count } == count, "the totals do not cover every record once")
        countSuccessor(at: ordinal, -1)
        entries[ordinal].code = code
        countSuccessor(at: ordinal, 1)
        entries[ordinal].since = status.since
    }

    @inline(__always)
    private func status(_ code: Code, since: WallTime = .zero) -> StoredStatus {
        StoredStatus(state: code.state, marks: code.marks, reason: reasons[Int(code.reason)], since: since)
    }

    /// Packs a status into a `Code`, and adds its reason to `reasons` if it is new. Reasons beyond the first 255 are
    /// dropped; APNs has about thirty.
    private mutating func code(_ status: StoredStatus) -> Code {
        var code = Code(state: status.state, marks: status.marks, reason: 0)
        guard !status.reason.isEmpty else { return code }
        if !reasons.contains(status.reason), reasons.count <= UInt8.max { reasons.append(status.reason) }
        code.reason = UInt8(reasons.firstIndex(of: status.reason) ?? 0)
        return code
    }

    private mutating func count(_ code: Code, _ change: Int) {
        guard let known = counts.firstIndex(where: { $0.code == code }) else { return counts.append((code, change)) }
        counts[known].count += change
    }

    private static func hash(_ user: UnsafeRawBufferPointer, _ device: UnsafeRawBufferPointer) -> UInt32 {
        var hasher = Hasher()
        hasher.combine(bytes: user)
        hasher.combine(bytes: device)
        return UInt32(truncatingIfNeeded: hasher.finalize())
    }
}

extension DeviceName {
    func withParts<Result>(_ body: (UnsafeRawBufferPointer, UnsafeRawBufferPointer) -> Result) -> Result {
        user.withUnsafeBytes { user in device.withUnsafeBytes { body(user, $0) } }
    }
}
