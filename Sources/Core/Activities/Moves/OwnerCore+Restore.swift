import Codes
import CoreTypes
import Delivery
import LiveActivity
package import Wire

/// Rows that can be applied only after all records are loaded, each with the shard it came from.
struct StagedRows: Sendable {
    var besides: [(shard: UInt16, key: [UInt8], record: Record)] = []
    var intents: [(shard: UInt16, key: [UInt8], born: UInt64)] = []
    var settlements: [(shard: UInt16, key: [UInt8], outcomes: [(sequence: UInt64, outcome: EventOutcome)])] = []
    var tokens: [(shard: UInt16, destination: Destination, row: TokenRow)] = []
    var behind: [(shard: UInt16, destination: Destination)] = []
    var unrung: [UInt16: [Destination: UnrungRow]] = [:]
    var doubts: [Destination: TokenDoubt] = [:]
    var starts: [(shard: UInt16, activity: [UInt8], start: DeviceStart)] = []
    var startTimes: [(name: DeviceName, times: [StartTime])] = []
}

/// Rebuilds the owner's state from a shard's rows after a restart or take-over.
extension OwnerCore {
    /// Loads one row of a shard's table. Returns a fault if the row is unusable; only that row is skipped.
    func restore(_ shard: UInt16, _ stored: RowContent, _ staged: inout StagedRows) -> Fault? {
        guard let kind = StoredKind(rawValue: stored.kind) else { return Fault(.rowUnknown, "kind \(stored.kind)") }
        var key: [UInt8] { stored.key }
        var value: [UInt8] { stored.value ?? [] }
        switch kind {
        case .record: return restoreRecord(shard, stored) ? nil : unreadable(kind, value)
        case .beside:
            guard let record = Record.decode(stored)?.record else { return unreadable(kind, value) }
            staged.besides.append((shard, key, record))
        case .intent:
            guard let born = SmallRows.decodeIntent(value) else { return unreadable(kind, value) }
            staged.intents.append((shard, key, born))
        case .settlement:
            guard let outcomes = SmallRows.decodeSettlement(value) else { return unreadable(kind, value) }
            staged.settlements.append((shard, key, outcomes))
        case .token:
            guard let row = TokenRow(stored), let place = TokenRow.destination(key: key, apps: appIndex)
            else { return unreadable(kind, value) }
            staged.tokens.append((shard, place.moved(into: stored), row))
        case .behind:
            guard let place = TokenRow.destination(key: key, apps: appIndex) else { return unreadable(kind, value) }
            if let doubt = TokenDoubt(bytes: value) {
                staged.doubts[place] = doubt
            } else {
                staged.behind.append((shard, place))
                if let row = UnrungRow(bytes: value) { staged.unrung[shard, default: [:]][place] = row }
            }
        case .start:
            guard let row = DeviceRows.decodeStart(key: key, value: value) else { return unreadable(kind, value) }
            staged.starts.append((shard, row.activity, row.start))
        case .startTimes:
            guard let (name, times) = DeviceRows.decodeTimes(shard, key: key, value: value, apps: appIndex) else {
                return unreadable(kind, value)
            }
            staged.startTimes.append((name, times))
        case .deviceToken:
            guard shard == Shard.registry else { return unreadable(kind, value) }
            if mutant == .registryForgotten { return nil }
            return observe(key, value)
        case .channel, .node, .charter, .consensus, .logEntry, .logSnapshot, .shardState:
            return Fault(.rowUnknown, "kind \(kind)")
        }
        return nil
    }

    func unreadable(_ kind: StoredKind, _ value: [UInt8]) -> Fault {
        // Every layout begins with its version.
        let isNewer = value.first.map { $0 > Self.newestLayout(of: kind) } ?? false
        return Fault(isNewer ? .rowTooNew : .rowUnreadable, "kind \(kind)")
    }

    private static func newestLayout(of kind: StoredKind) -> UInt8 {
        switch kind {
        case .record, .beside: RecordFields.startLayoutVersion
        case .intent, .settlement: SmallRows.layoutVersion
        case .token: TokenRow.layoutVersion
        case .behind: UnrungRow.layoutVersion
        case .deviceToken: DeviceRows.tokenLayoutVersion
        case .start: DeviceRows.layoutVersion
        case .startTimes: DeviceRows.timesLayoutVersion
        case .channel, .node, .charter, .consensus, .logEntry, .logSnapshot, .shardState: .max
        }
    }

    private func key(stored bytes: [UInt8]) -> (key: Key, app: UInt16)? {
        guard let key = Key(nameBytes: bytes), let app = appIndex[key.app] else { return nil }
        return (key, app)
    }

    /// The name of this shard that a row's key stands for.
    func name(stored rowKey: [UInt8], in shard: UInt16) -> Name? {
        key(stored: rowKey).flatMap { names[$0.key] }.flatMap { $0.shard == shard ? $0 : nil }
    }

    /// Finds or makes a stored name. `keysMax` does not apply, since the name was already acknowledged.
    private func name(for rowKey: [UInt8], in shard: UInt16) -> Name? {
        guard let (key, app) = key(stored: rowKey) else { return nil }
        if let known = names[key] { return known.shard == shard ? known : nil }
        return self.shard(of: key) == shard ? makeName(key, app: app, shard) : nil
    }

    /// Returns false if the row is unusable.
    private func restoreRecord(_ shard: UInt16, _ row: RowContent) -> Bool {
        guard let (record, recent) = Record.decode(row), let name = name(for: row.key, in: shard) else { return false }
        name.restore(record, recent: recent)
        name.stem.share(row)
        noteCreator(name, record.producer)
        return true
    }

    /// Joins what the staged rows say with the records, and decides what is sent again and how. Names of apps
    /// before `firstApp` are left alone, because they are served already.
    func resume(_ rows: StagedRows, _ adoptions: [Adoption], _ summary: inout RecoverySummary, firstApp: Int = 0) {
        apply(rows)
        noteFutureStamps(adoptions)
        restoreTokens(rows, &summary)
        for (shard, destination) in rows.behind {
            guard let token = tokens[destination], token.name.shard == shard else { continue }
            token.name.followers.setBehind(token, true)
            token.setServed(false)
        }
        if adoptions.contains(where: { $0.shard == Shard.registry }) {
            unusedDeviceTokens.beginSearch(of: deviceTable, now: now)
        }
        for adoption in adoptions where owns(adoption.shard) {
            for name in shards[Int(adoption.shard)].names where Int(name.account.app) >= firstApp {
                summary.tokens += name.followers.tokenCount
                resume(name, adoption, rows.unrung[adoption.shard] ?? [:], &summary)
                resumeMiss(name)
                channels.resumeDoubt(of: name, now: now)
                watchAge(name)
                // The time of the previous instance's end is unknown, and producers resend unanswered events.
                if name.instance > 1 { name.formerRepeatsUntil = now.bootMilliseconds + Name.repetitionMilliseconds }
            }
        }
        let isWhole = summary.rowsUnreadable == 0 && !adoptions.contains(where: \.isPartial)
        if isWhole { removeObsoleteBehindRows(rows) }
        summary.starts = resumeStarts(rows, isWhole: isWhole)
    }

    /// Deletes the rows that call a token behind although it is gone or has no state to catch up with. Nothing else
    /// would delete them. The row of a token in quarantine goes when the token leaves it.
    private func removeObsoleteBehindRows(_ rows: StagedRows) {
        for (shard, destination) in rows.behind where owns(shard) && quarantine[destination]?.name.shard != shard {
            if let token = tokens[destination], token.name.shard == shard, token.isBehind { continue }
            write(shard, .behind, tokenKey(destination), nil)
        }
    }

    private func apply(_ rows: StagedRows) {
        for (shard, rowKey, outcomes) in rows.settlements {
            guard let name = name(stored: rowKey, in: shard) else { continue }
            for (sequence, outcome) in outcomes { name.restore(outcome, ofSequence: sequence) }
        }
        for (shard, rowKey, born) in rows.intents {
            guard let name = name(stored: rowKey, in: shard) else { continue }
            name.intended = born
        }
        for (shard, rowKey, record) in rows.besides {
            guard let name = name(stored: rowKey, in: shard) else { continue }
            name.restoreBeside(record)
        }
    }

    /// Loads update tokens before the shard's other rows. Returns the rows that are left for the main pass.
    package func readAhead(tokens rows: ArraySlice<RowContent>, of shard: UInt16) -> [RowContent] {
        rows.filter { row in
            guard let token = TokenRow(row), token.fault == nil,
                let place = TokenRow.destination(key: row.key, apps: appIndex), tokens[place] == nil,
                quarantine[place] == nil, let name = name(of: token, in: shard)
            else { return true }
            tokens.add(place.moved(into: row), token, to: name).setServed(true)
            return false
        }
    }

    private func name(of token: TokenRow, in shard: UInt16) -> Name? {
        let name = name(for: token.activity, in: shard)
        name?.noteToken(of: token.instance)
        name?.lifetime.noteUse(stored: token.registeredAtMilliseconds)
        return name
    }

    private func restoreTokens(_ rows: StagedRows, _ summary: inout RecoverySummary) {
        for (shard, destination, row) in rows.tokens {
            guard let name = name(of: row, in: shard), isNewest(destination, name, row) else { continue }
            guard row.fault == nil else {
                restoreQuarantined(destination, name, row, rows.doubts[destination])
                summary.tokensQuarantined += 1
                continue
            }
            // Assume that the token was served. A `behind` row resets this later.
            tokens.add(destination, row, to: name).setServed(true)
        }
    }

    /// A token follows one activity, but may have rows in two shards. Removes the older registration, and returns
    /// whether `row` is the one to keep.
    private func isNewest(_ destination: Destination, _ name: Name, _ row: TokenRow) -> Bool {
        let known = tokens[destination]?.registeredAtMilliseconds
        let faulty = quarantine[destination]?.row.registeredAtMilliseconds
        guard let other = known ?? faulty else { return true }
        guard prevails(name, over: tokens[destination], isNewer: other < row.registeredAtMilliseconds) else {
            write(name, .token, tokenKey(destination), nil)
            write(name, .behind, tokenKey(destination), nil)
            return false
        }
        removeToken(destination)
        removeQuarantined(destination)
        return true
    }

    /// Whether a loaded registration for `name` prevails over the known one. The newer one does, unless it would have
    /// been refused if one owner had known both: a producer may not take another's token.
    private func prevails(_ name: Name, over known: TokenEntry?, isNewer: Bool) -> Bool {
        guard let known else { return isNewer }
        let (older, taker) =
            isNewer ? (known.name, name.creator) : (name, known.producer.isEmpty ? known.name.creator : known.producer)
        // A name whose tokens were read ahead does not know its creator yet.
        let registrant = isNewer && !serves(older.shard) ? known.producer : nil
        let isStolen = !taker.isEmpty && isOfOtherProducer(older, registrant: registrant, for: taker)
        return isNewer != isStolen
    }

    /// Decides what a loaded name's followers lack. The usual rules do the rest.
    private func resume(
        _ name: Name, _ adoption: Adoption, _ unrung: [Destination: UnrungRow], _ summary: inout RecoverySummary
    ) {
        guard let newest = name.newest else { return }
        summary.records += 1
        if adoption.isPartial || newest.record.acceptedAtMilliseconds < retiresBefore { retire(name) }
        if mutant == .noReassertion { giveUpLoaded(name) }
        if mutant != .timesForgotten, name.isStillToCome(now: now) {
            newest.dueAtMilliseconds = newest.record.notBeforeMilliseconds ?? .min
            name.beside?.stands = name.beside?.record.event == .update
        }
        if newest.isStart, name.hasIntent(for: newest), name.recent.isPending(newest.sequence),
            mutant != .startSentAgain
        {
            summary.startsUnknown += 1
            giveUpLoaded(name, keepsBeside: true)
        }
        let older = name.loadedAlertBeside
        let isPassedOn = older.map { !tokensUnrung(by: $0, of: name, unrung).isEmpty } ?? false
        if older != nil, !isPassedOn { summary.quieted += 1 }
        if !name.needsLoadedBeside, !isPassedOn { clearLoadedBeside(name) }
        if let beside = name.beside, beside.record.instance != name.instance {
            name.tickets.renew(names.makeTicket(for: name))
            newest.ticket = name.tickets.current
        }
        if name.resumeEvents(mutant: mutant) { touchSettlement(name) }
        let reasserts = adoption.isReassertion && mutant != .noReassertion && mayBeOvertaken(name)
        let sendsAgain = reasserts || mayHaveMissedChannel(name)
        summary.tokensBehind += name.resumeFollowers(sendsAgain: sendsAgain, now: now)
        if mutant == .reassertionRings { for follower in name.followers.all { follower.sent = 0 } }
        let rings = resumeAlerts(of: name, unrung)
        summary.count(name, isSentAgain: reasserts, rings: rings, now: now)
        if !newest.isSettled {
            noteUnsent(name, since: now.bootMilliseconds(ofStored: newest.record.acceptedAtMilliseconds))
        }
        noteTokensBehind(name)
        noteChannelBehind(name)
        requestTurn(name)
    }

    /// Whether the former owner may have sent an older state after the settled one, unaware that it had lost the shard.
    /// Sending the state again corrects what devices show and APNs stores.
    private func mayBeOvertaken(_ name: Name) -> Bool {
        guard let current = name.current, current.isSettled, !current.isStart, !current.isExpired(now: now)
        else { return false }
        let sentAt = max(current.record.acceptedAtMilliseconds, current.record.stampSeconds * 1000)
        return current.stands || sentAt + settings.reassertMilliseconds >= now.wallMilliseconds
    }

    /// An older state is not sent again to a channel that APNs had denied: an old `end` would end the activities that
    /// have begun since.
    private static let missedMilliseconds: Int64 = 3_600_000

    /// Whether a channel that APNs had denied may lack the settled state. No row says which channels have it, and the
    /// entry may have been revised while the name had no owner.
    private func mayHaveMissedChannel(_ name: Name) -> Bool {
        guard name.isChannel, let entry = channels[name.key], entry.revision > 0 || !entry.alsoServed.isEmpty,
            let current = name.current, current.isSettled, !current.isStart
        else { return false }
        // With one channel the outcome tells whether an `end` has arrived.
        let outcome = name.recent.outcome(ofSequence: current.sequence)
        guard !current.isEnd || !entry.alsoServed.isEmpty || outcome != .apnsAccepted else { return false }
        let dueAt = max(current.record.acceptedAtMilliseconds, current.record.notBeforeMilliseconds ?? .min)
        return current.stands || dueAt >= now.wallMilliseconds - Self.missedMilliseconds
    }

    /// Expires a record because devices may show a newer state that the cluster has lost. With a fresh stamp the record
    /// would overwrite that state. The expiry also applies to new tokens and later owners; the next event is sent as
    /// usual.
    private func retire(_ name: Name) {
        name.newest?.expire()
        touchRecord(name)
        giveUpLoaded(name)
    }

    /// Settles a pending newest event as `unknown` instead of sending it again.
    private func giveUpLoaded(_ name: Name, keepsBeside: Bool = false) {
        if !keepsBeside { clearLoadedBeside(name) }
        guard let sequence = name.newest?.sequence, name.recent.isPending(sequence) else { return }
        name.recent.settle(sequence, .unknown)
        touchSettlement(name)
    }

    private func clearLoadedBeside(_ name: Name) {
        if name.beside.take() != nil { writeNamed(name, .beside, nil) }
    }
}

extension RecoverySummary {
    fileprivate mutating func count(_ name: Name, isSentAgain: Bool, rings: Bool, now: Moment) {
        if name.beside?.stands == false { importants += 1 }
        guard let newest = name.newest, newest.isDue(now: now) else { return }
        if isSentAgain { reasserted += 1 }
        guard !newest.isSettled else { return }
        unsettled += 1
        if newest.record.layout.hasAlert, name.hasIntent(for: newest), !rings { quieted += 1 }
    }
}
