import Codes
public import Delivery
import Wire

/// Adopting shards, handing them over, and following the device registry.
extension OwnerCore {
    /// Starts serving these shards by loading their rows, as a restart does. May be called any number of times within a
    /// turn; a shard that is already served is relinquished first. Unusable rows are skipped, counted and reported as
    /// notices.
    public func adopt(
        _ adoptions: [Adoption], now: Moment
    ) -> RecoverySummary {
        self.now = now
        relinquish(adoptions.map(\.shard))
        var staged = StagedRows()
        var summary = RecoverySummary()
        for adoption in adoptions where open(adoption) {
            summary.shards += 1
            for fault in restoreRows(of: adoption, &staged) {
                summary.rowsUnreadable += 1
                effects.append(.notice(.rowLeftOut(shard: adoption.shard, fault)))
            }
        }
        resume(staged, adoptions, &summary)
        return summary
    }

    private func open(_ adoption: Adoption) -> Bool {
        guard Int(adoption.shard) < shards.count, !owns(adoption.shard) else { return false }
        let earlier = shards[Int(adoption.shard)].adoption
        shards[Int(adoption.shard)] = ShardPlace(
            isOwned: true, epoch: adoption.epoch, copies: adoption.copies, adoption: earlier + 1)
        // The owner's table is the registry; what was heard of it before is replaced.
        if adoption.shard == Shard.registry {
            discard(deviceTable)
            (deviceTable, unreadDevices) = (nextRegistry.take() ?? DeviceTable(), [:])
        }
        return true
    }

    /// How many copies an acknowledged event of the shard has from now on.
    public func setCopies(_ shard: UInt16, _ copies: Int) {
        guard owns(shard) else { return }
        shards[Int(shard)].copies = copies
    }

    /// Stops serving these shards: their names, tokens and starts are dropped from memory, waiting callers are told to
    /// retry, and nothing more is sent for them. The registry's tokens remain readable.
    public func relinquish(_ numbers: [UInt16]) {
        var tickets: [UInt64] = []
        var count = 0
        for number in numbers where owns(number) {
            count += 1
            shards[Int(number)].isOwned = false
            unreadRows[number] = nil
            for effect in gate.takeAll(number) { drop(effect) }
            let names = shards[Int(number)].names
            shards[Int(number)].names = []
            for name in names { letGo(name, &tickets) }
        }
        guard count > 0 else { return }
        openWrites = openWrites.filter { owns($0.shard) }
        dirtyRecords = dirtyRecords.filter { $0.isUsed }
        dirtySettlements = dirtySettlements.filter { $0.isUsed }
        fallbacks.dropUnserved()
        letGoOfTimes()
        letGoOfRemains()
        if !tickets.isEmpty { effects.append(.withdraw(tickets: tickets)) }
    }

    private func letGo(_ name: Name, _ tickets: inout [UInt64]) {
        tickets += name.ticketsInLanes
        letGoOfTokens(name)
        for destination in quarantinedByName.removeValue(forKey: name) ?? [] { letGo(ofQuarantined: destination) }
        _ = takeStarts(name)
        vacate(name)
    }

    func letGoOfTokens(_ name: Name) {
        for follower in name.followers.all { letGo(of: follower.destination) }
        name.followers = Followers()
    }

    /// Removes a token from the owner's tables. Its rows and the name's followers are left to the caller.
    @discardableResult func letGo(of destination: Destination) -> TokenEntry? {
        guard let entry = tokens.removeValue(forKey: destination) else { return nil }
        tokensByProducer.remove(entry.producer)
        tokenCounts[destination.app]?.all -= 1
        if !entry.device.isEmpty, owners[entry.owner] == destination { owners[entry.owner] = nil }
        return entry
    }

    private func letGoOfTimes() {
        guard startTimes.values.contains(where: { $0.contains { !owns($0.shard) } }) else { return }
        startTimes = startTimes.compactMapValues { times in
            uncount(times.filter { !owns($0.shard) })
            let kept = times.filter { owns($0.shard) }
            return kept.isEmpty ? nil : kept
        }
    }

    // MARK: Handing over

    /// Stops releasing the shard's records until `relinquish`. Records that are already in lanes are still sent, but
    /// starts are left to the next owner. Returns whether any start is yet to come back from its lanes for that.
    @discardableResult public func pause(_ shard: UInt16) -> Bool {
        guard owns(shard) else { return false }
        shards[Int(shard)].isPaused = true
        hurrySettlements()
        return recallStarts(of: shard)
    }

    /// How many names the shard has here.
    public func nameCount(of shard: UInt16) -> Int { owns(shard) ? shards[Int(shard)].names.count : 0 }

    /// Whether nothing of the shard waits for copies, for an answer of APNs, or to be written or deleted, and no
    /// start or fallback alert is unfinished.
    public func isQuiet(_ shard: UInt16) -> Bool {
        guard owns(shard) else { return true }
        guard gate.count(of: shard) == 0, !hasRemains(of: shard), !fallbacks.hasAny(of: shard) else { return false }
        guard shards[Int(shard)].startsPutBack <= shards[Int(shard)].committed else { return false }
        return shards[Int(shard)].names.allSatisfy { !$0.awaitsReports && !$0.settlementIsDirty && $0.owedStart == nil }
    }

    /// Raises the number of the open batch to at least `batch`.
    func open(batch: UInt64) { openBatch = max(openBatch, batch) }

    // MARK: The registry

    /// Applies registry changes on a node that does not own the registry. With `isWhole` the rows replace the whole
    /// table. Unusable rows are reported as notices.
    public func observe(
        registry rows: [(kind: UInt8, key: [UInt8], value: [UInt8]?)], isWhole: Bool = false
    ) {
        guard !owns(Shard.registry), mutant != .registryNotHeard else { return }
        if isWhole { (deviceTable, unreadDevices) = (DeviceTable(), [:]) }
        let hasUnderWay = !startingNames.isEmpty || !fallbacks.isEmpty
        let deleted = !hasUnderWay ? [] : rows.filter { $0.value == nil }.compactMap { registration(ofRow: $0.key) }
        defer { for former in deleted where hasLost(former) { recallStarts(from: former.token) } }
        for row in rows {
            let isToken = row.kind == StoredKind.deviceToken.rawValue
            guard let fault = isToken ? observe(row.key, row.value) : Fault(.rowUnknown, "kind \(row.kind)") else {
                continue
            }
            effects.append(.notice(.rowLeftOut(shard: Shard.registry, fault)))
        }
    }

    /// Makes room for reading so many rows ahead, and drops what was read before.
    func beginReadingAhead(rowCount: Int) {
        if let table = nextRegistry.take() { discard(table) }
        guard rowCount > 0 else { return }
        nextRegistry = DeviceTable()
        nextRegistry?.reserve(rowCount)
    }

    private static let freedPerTurn = 2_000

    private func discard(_ table: DeviceTable) {
        if table.count > Self.freedPerTurn { formerRegistries.append(table) }
    }

    func freeFormerRegistries() {
        guard let last = formerRegistries.indices.last else { return }
        formerRegistries[last].shrink(by: Self.freedPerTurn)
        if formerRegistries[last].count == 0 { formerRegistries.removeLast() }
    }

    /// Reads rows into the table that the next adoption of the registry begins with. Returns those that are unusable.
    func readAhead(registry rows: ArraySlice<Adoption.Row>) -> [Adoption.Row] {
        guard mutant != .registryForgotten else { return [] }
        var other = nextRegistry.take() ?? DeviceTable()
        swap(&deviceTable, &other)
        let refused = rows.filter { $0.kind != StoredKind.deviceToken.rawValue || observe($0.key, $0.value) != nil }
        swap(&deviceTable, &other)
        nextRegistry = other
        return refused
    }

    /// A device's token, and what it starts.
    private typealias Registration = (device: DeviceName, type: [UInt8], token: Destination)

    private func registration(ofRow key: [UInt8]) -> Registration? {
        guard let (name, kind, type) = DeviceRows.decodeTokenKey(key, apps: appIndex) else { return nil }
        return deviceTable.token(of: name, kind, type).map { (name, type, $0.destination) }
    }

    /// Whether a token is no longer its user's. One that was only replaced by the device's next one keeps its starts.
    private func hasLost(_ former: Registration) -> Bool {
        if let owner = deviceTable.owner(of: former.token) { return owner.user != former.device.user }
        return deviceTable.token(of: former.device, former.token.kind, former.type) == nil
    }

    /// Applies one registry row. Its key names the device, kind and attributes type; its value is the token.
    func observe(_ key: [UInt8], _ value: [UInt8]?) -> Fault? {
        guard let (name, kind, type) = DeviceRows.decodeTokenKey(key, apps: appIndex) else {
            unreadDevices[key] = value
            return unreadable(.deviceToken, value ?? [])
        }
        var token: DeviceToken?
        let former = deviceTable.token(of: name, kind, type)
        if let value {
            guard let decoded = DeviceRows.decodeToken(key: key, value: value, apps: appIndex)?.token else {
                return unreadable(.deviceToken, value)
            }
            token = decoded
        }
        if let former {
            deviceTable.remove(former.destination)
            if former.destination != token?.destination {
                startTrials[former.destination.app]?.trust(former.destination)
            }
        }
        guard var token else { return nil }
        if token.fault == nil {
            startTrials[token.destination.app]?.trust(token.destination)
        } else if former?.destination == token.destination {
            // The change usually echoes a refusal that this node reported, so keep the local history.
            token.refusal = former?.refusal
        }
        // The token may have belonged to another device, whose row is deleted in the same change.
        deviceTable.remove(token.destination)
        deviceTable.add(token, of: name)
        return nil
    }
}
