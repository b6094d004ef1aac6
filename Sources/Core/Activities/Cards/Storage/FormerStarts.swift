import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDevices
import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// Keeps each activity's `FormerStart`s, and writes their rows once every node can read them.
///
/// They need no timer. Each new one drops outdated ones, and the rest go with their activity.
final class FormerStarts {
    /// The former starts of one activity.
    final class Table {
        let keyState: KeyState
        fileprivate(set) var starts = LargeMap<FormerStart.ID, FormerStart>()
        /// The starts of each user, or of each device without one, oldest first. The key is the hash of that name.
        fileprivate var byHolder = LargeMap<Int, [FormerStart.ID]>()
        /// The position in `starts` that is checked next for an outdated one.
        fileprivate var sweepAt: Int = 0

        fileprivate init(_ keyState: KeyState) { self.keyState = keyState }
    }

    /// The ledger of an instance that is over, whose records from `position` on are still to be read.
    struct Backlog {
        let keyState: KeyState
        let ledger: StartLedger
        let planID: UInt64
        let run: UInt64?
        /// The `FormerStart.ID.number` of the ledger's first record.
        var firstNumber: UInt64 = 0
        var position: Int = 0
    }

    private static let perHolderMax: Int = 4 * DeviceTable.devicesPerUserMax

    private(set) var tables = LargeMap<KeyState, Table>()
    var backlogs: [Backlog] = []
    /// For the tables whose rows are missing or outdated, how many of their first starts are still to be written.
    private var unwritten = LargeMap<KeyState, Int>()

    private let context: OwnerContext

    init(context: OwnerContext) { self.context = context }

    private var isStored: Bool { context.featureLevel.supports(.formerStarts) }

    /// Whether the next turn has ledgers to read or rows to write.
    var hasWork: Bool { !backlogs.isEmpty || hasRowsToWrite }

    var hasRowsToWrite: Bool { isStored && !unwritten.isEmpty }

    /// The starts that a token of this name may be of, oldest first. Its app may have left out the device or, if
    /// `mayLackUser`, the user. And a guest may have signed in since.
    func starts(on name: DeviceName, in keyState: KeyState, mayLackUser: Bool) -> [FormerStart] {
        guard let table = tables[keyState] else { return [] }
        var found: [FormerStart] = starts(ofHolderOf: name, in: table)
        if name.isNamed, !name.user.isEmpty {
            found = starts(ofHolderOf: name.asGuest, in: table) + found
        } else if name.isNamed, mayLackUser, found.isEmpty {
            // Device IDs need not be unique in a large audience.
            found = table.starts.last(DeviceTable.devicesPerUserMax).map(\.value)
        }
        return found.filter { (!name.isNamed || $0.name.device == name.device) && !$0.isOutdated(now: context.now) }
    }

    /// Stores a start, unless its device has one of that instance. Returns whether it did.
    @discardableResult func add(_ start: FormerStart, to keyState: KeyState) -> Bool {
        if let table = tables[keyState] {
            let own: [FormerStart] = starts(ofHolderOf: start.name, in: table)
            guard !own.contains(where: start.repeats) else { return false }
            if own.count >= Self.perHolderMax { remove(own[0], from: table) }
            sweep(table)
        }
        load(start, of: keyState)
        write(start.bytes, as: start.id, of: keyState)
        return true
    }

    func load(_ start: FormerStart, of keyState: KeyState) {
        let table: Table = tables[keyState] ?? Table(keyState)
        tables.updateValue(table, forKey: keyState)
        table.starts.updateValue(start, forKey: start.id)
        table.byHolder.change(Self.holder(of: start.name), from: []) { $0.append(start.id) }
    }

    func update(_ start: FormerStart, of keyState: KeyState) {
        guard let table = tables[keyState], let known = table.starts[start.id], known != start else { return }
        table.starts.updateValue(start, forKey: start.id)
        write(start.bytes, as: start.id, of: keyState)
    }

    func remove(_ start: FormerStart, from table: Table) {
        let holder: Int = Self.holder(of: start.name)
        table.starts.removeValue(forKey: start.id)
        table.byHolder.change(holder, from: []) { $0.removeAll { $0 == start.id } }
        table.byHolder.removeValue(forKey: holder, if: \.isEmpty)
        write(nil, as: start.id, of: table.keyState)
        if table.starts.isEmpty { drop(table.keyState) }
    }

    func rowKeys(of keyState: KeyState) -> [StartRowKey] {
        guard isStored else { return [] }
        return tables[keyState]?.starts.all.map { Self.rowKey($0.key, of: keyState) } ?? []
    }

    /// Drops an activity's former starts from memory. Their rows stay.
    func unload(_ keyState: KeyState) {
        backlogs.removeAll { $0.keyState == keyState }
        drop(keyState)
    }

    /// Removes and returns the starts that `keeps` chooses, so that their rows outlast the activity. Call it just
    /// before that is forgotten.
    func detach(from keyState: KeyState, where keeps: (FormerStart) -> Bool) -> [FormerStart] {
        guard let table = tables[keyState] else { return [] }
        let kept: [FormerStart] = table.starts.all.map(\.value).filter(keeps)
        for start in kept { table.starts.removeValue(forKey: start.id) }
        return kept
    }

    /// Gives the starts from `detach` to the activity that has replaced theirs.
    func hand(_ starts: [FormerStart], to keyState: KeyState) {
        for var start in starts {
            start.instance = FormerStart.unknownInstance
            load(start, of: keyState)
        }
        unwritten.updateValue(starts.count, forKey: keyState)
    }

    /// Writes up to `count` of the rows that are missing or outdated. A table is read backward, so that changes in
    /// between make it skip nothing.
    func writeUnwritten(atMost count: Int) {
        var left: Int = count
        while hasRowsToWrite, left > 0 {
            let (keyState, end): (KeyState, Int) = unwritten.entry(at: unwritten.count - 1)
            unwritten.removeValue(forKey: keyState)
            left -= 1
            guard let table = tables[keyState] else { continue }
            let positions: Range<Int> = (0..<min(end, table.starts.count)).suffix(left + 1)
            for position in positions {
                let start: FormerStart = table.starts.entry(at: position).value
                write(start.bytes, as: start.id, of: keyState)
            }
            left -= positions.count
            if positions.lowerBound > 0 { unwritten.updateValue(positions.lowerBound, forKey: keyState) }
        }
    }

    private func drop(_ keyState: KeyState) {
        unwritten.removeValue(forKey: keyState)
        // An erasure may still be scanning the table.
        tables.removeValue(forKey: keyState)?.starts = LargeMap()
    }

    private func starts(ofHolderOf name: DeviceName, in table: Table) -> [FormerStart] {
        let listed: [FormerStart] = (table.byHolder[Self.holder(of: name)] ?? []).compactMap { table.starts[$0] }
        return listed.filter { $0.name.user == name.user }.sorted { $0.instance < $1.instance }
    }

    /// Checks two starts for each new one, so that the table stays in proportion to the recent ones.
    private func sweep(_ table: Table) {
        for _ in 0..<2 where !table.starts.isEmpty {
            table.sweepAt = table.sweepAt > 0 ? min(table.sweepAt, table.starts.count) - 1 : table.starts.count - 1
            let start: FormerStart = table.starts.entry(at: table.sweepAt).value
            if start.isOutdated(now: context.now) { remove(start, from: table) }
        }
    }

    private func write(_ value: [UInt8]?, as id: FormerStart.ID, of keyState: KeyState) {
        if isStored {
            context.buffer.write(keyState, .startPlan, Self.rowKey(id, of: keyState).bytes, value)
        } else if value != nil {
            unwritten.updateValue(.max, forKey: keyState)
        }
    }

    private static func rowKey(_ id: FormerStart.ID, of keyState: KeyState) -> StartRowKey {
        StartRowKey(activity: keyState.rowKey, plan: id.plan, part: .formerStart, number: id.number)
    }

    private static func holder(of name: DeviceName) -> Int {
        DeviceName(app: name.app, user: name.user, device: name.user.isEmpty ? name.device : []).hashValue
    }
}
