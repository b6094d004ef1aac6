public import Delivery
import LiveActivity

/// Quarantines tokens that APNs has refused, and tries them again later.
extension OwnerCore {
    /// A token that is not of this app's environment or topic is kept, shown and not sent to.
    mutating func quarantine(
        _ destination: Destination, _ fault: TokenFault, _ reason: String, now: Moment,
        into effects: inout [CoreEffect]
    ) {
        if destination.kind == .token {
            guard let doubt = takeOut(destination, fault, now: now, into: &effects) else { return }
            wait(for: destination, doubt, now: now)
            guard doubt.tries == 0 else { return }
        } else {
            let isKnown = deviceTable.token(destination)?.fault != nil
            refused(destination, fault, now: now, into: &effects)
            guard !isKnown else { return }
        }
        switch fault {
        case .wrongEnvironment: counters.tokensWrongEnvironment += 1
        case .wrongTopic: counters.tokensWrongTopic += 1
        case .dead: break
        }
        effects.append(.notice(.tokenQuarantined(app: destination.app, fault: fault, reason: reason)))
    }

    /// Takes a token out of use and keeps it with what is known of its refusal.
    private mutating func takeOut(
        _ destination: Destination, _ fault: TokenFault, now: Moment, into effects: inout [CoreEffect]
    ) -> TokenDoubt? {
        guard let entry = tokens[destination] else { return nil }
        guard slots[entry.slot].isUsed else {
            removeToken(destination, into: &effects)
            return nil
        }
        var doubt = TokenDoubt(
            fault: fault, appChecksum: appChecksum(destination), sinceMilliseconds: now.wallMilliseconds)
        doubt.wasServed = entry.wasServed
        if let former = entry.doubt {
            _ = trials[destination.app]?.tried(isTaken: false, now: now.bootMilliseconds)
            doubt.tries = min(former.tries, .max - 1) + 1
            if fault == .dead, former.fault == .dead { doubt.sinceMilliseconds = former.sinceMilliseconds }
        }
        var row = row(of: entry)
        row.fault = fault
        removeToken(destination, into: &effects)
        holdInQuarantine(destination, entry.slot, row, doubt)
        write(entry.slot, .token, tokenKey(destination), row.bytes)
        write(entry.slot, .behind, tokenKey(destination), doubt.bytes)
        return doubt
    }

    mutating func holdInQuarantine(_ destination: Destination, _ slot: Int, _ row: TokenRow, _ doubt: TokenDoubt) {
        let held = QuarantinedToken(
            slot: slot, row: row, doubt: doubt, position: quarantinedBySlot[slot]?.count ?? 0)
        quarantined[destination] = held
        if !row.device.isEmpty { quarantinedOwners[held.owner, default: []].append(destination) }
        if doubt.fault == .dead { deadKept[destination.app, default: 0] += 1 }
        tokensByProducer.add(row.producer)
        quarantinedBySlot[slot, default: []].append(destination)
    }

    /// Removes a token from the quarantine in memory. Its rows and `quarantinedBySlot` are left to the caller.
    @discardableResult mutating func letGo(ofQuarantined destination: Destination) -> QuarantinedToken? {
        guard let token = quarantined.removeValue(forKey: destination) else { return nil }
        tokensByProducer.remove(token.row.producer)
        if !token.row.device.isEmpty {
            quarantinedOwners[token.owner]?.removeAll { $0 == destination }
            if quarantinedOwners[token.owner]?.isEmpty == true { quarantinedOwners[token.owner] = nil }
        }
        if token.doubt.fault == .dead { deadKept[destination.app, default: 1] -= 1 }
        return token
    }

    /// Takes a token out of quarantine, as when it is registered again or put on trial. The caller rewrites or deletes
    /// the token's row.
    mutating func leaveQuarantine(_ destination: Destination) {
        guard let token = letGo(ofQuarantined: destination) else { return }
        write(token.slot, .behind, tokenKey(destination), nil)
        // A forgotten name has no list any more.
        guard let last = quarantinedBySlot[token.slot]?.popLast() else { return }
        if last != destination {
            quarantinedBySlot[token.slot]![token.position] = last
            quarantined[last]?.position = token.position
        } else if quarantinedBySlot[token.slot]?.isEmpty == true {
            quarantinedBySlot[token.slot] = nil
        }
    }

    /// Forgets a token in quarantine and its row; nothing when it is not there.
    mutating func removeQuarantined(_ destination: Destination) {
        guard let slot = quarantined[destination]?.slot else { return }
        leaveQuarantine(destination)
        write(slot, .token, tokenKey(destination), nil)
    }

    // MARK: Trials

    /// A checksum of the app's settings that decide whether APNs accepts a token.
    private func appChecksum(_ destination: Destination) -> UInt32 { settings.appChecksums[destination.app] ?? 0 }

    /// How often a token that APNs had served is tried with growing pauses of ten seconds and more before it has to
    /// wait like any other: APNs may be wrong for a while.
    private static let servedTries = 6

    /// Notes when a token in quarantine is to be tried again.
    private mutating func wait(for destination: Destination, _ doubt: TokenDoubt, now: Moment) {
        let (boot, age) = (now.bootMilliseconds, now.age(ofStored: doubt.sinceMilliseconds))
        let pause = TokenTrials.pauses.lowerBound
        if doubt.fault == .dead {
            let end = boot + max(0, TokenTrials.deadMilliseconds - age)
            trials[destination.app, default: TokenTrials()].retrySoon(destination, after: pause, now: boot, until: end)
        } else if doubt.appChecksum != appChecksum(destination) {
            trials[destination.app, default: TokenTrials()].retrySoon(destination, after: 1_000, now: boot)
        } else if doubt.wasServed, doubt.tries < Self.servedTries {
            trials[destination.app, default: TokenTrials()].retrySoon(destination, after: pause, now: boot)
        } else {
            trials[destination.app, default: TokenTrials()].wait(
                for: destination, tries: Int(doubt.tries), age: age, now: boot)
        }
    }

    /// The settings of these apps have changed, so APNs may take the tokens now that it called foreign.
    mutating func retryQuarantined(of apps: Set<UInt16>, now: Moment) {
        guard !apps.isEmpty else { return }
        for (_, destinations) in quarantinedBySlot.sorted(by: { $0.key < $1.key }) {
            for destination in destinations where apps.contains(destination.app) {
                guard let doubt = quarantined[destination]?.doubt, doubt.fault != .dead else { continue }
                if doubt.appChecksum != appChecksum(destination) { wait(for: destination, doubt, now: now) }
            }
        }
    }

    /// A row says that the token is in quarantine. A former program did not note under which settings it was refused:
    /// then it is tried as if they had changed.
    mutating func restoreQuarantined(
        _ destination: Destination, _ slot: Int, _ row: TokenRow, _ known: TokenDoubt?, now: Moment
    ) {
        let doubt =
            known
            ?? TokenDoubt(
                fault: row.fault ?? .wrongEnvironment, appChecksum: ~appChecksum(destination),
                sinceMilliseconds: row.registeredAtMilliseconds)
        var row = row
        row.fault = doubt.fault
        holdInQuarantine(destination, slot, row, doubt)
        wait(for: destination, doubt, now: now)
    }

    /// Tries refused tokens whose turn it is, and forgets dead ones.
    mutating func tryTokens(now: Moment, into effects: inout [CoreEffect]) {
        guard !trials.isEmpty, maySend, !storeIsFailing else { return }
        for app in trials.keys.sorted() where trials[app]!.isDue(now: now.bootMilliseconds) {
            if trials[app]!.judgeDeaths(now: now.bootMilliseconds) {
                startTrials[app]?.forgetDoubts()
                effects.append(.notice(.tokensDied(app: app)))
            }
            for destination in trials[app]!.takeDoubted() { doubt(ofDevice: destination, now: now, into: &effects) }
            for destination in trials[app]!.takeDead(now: now.bootMilliseconds) {
                if quarantined[destination]?.doubt.fault == .dead { removeQuarantined(destination) }
                removeIfStillDead(deviceToken: destination, now: now, into: &effects)
            }
            var due = trials[app]!
            let chosen = due.takeDue(now: now.bootMilliseconds) { quarantined[$0] != nil }
            trials[app] = due
            for destination in chosen { putOnTrial(destination, now: now) }
        }
    }

    /// A token on trial is in use like any other: it gets the newest state, and the answer says whether it stays.
    private mutating func putOnTrial(_ destination: Destination, now: Moment) {
        guard let held = quarantined[destination], slots[held.slot].isUsed else { return }
        // No phone shows that instance any more.
        if let record = slots[held.slot].record, record.instance > held.row.instance {
            return removeQuarantined(destination)
        }
        leaveQuarantine(destination)
        var row = held.row
        row.fault = nil
        addToken(destination, held.slot, row)
        tokens[destination]!.doubt = held.doubt
        tokens[destination]!.wasServed = held.doubt.wasServed
        write(held.slot, .token, tokenKey(destination), row.bytes)
        sendState(to: destination, held.slot, now: now)
    }

    /// Records that APNs accepted a push for any kind of token of the app.
    mutating func noteServed(app: UInt16, now: Moment) {
        guard !trials.isEmpty else { return }
        trials[app]?.noteServed(now: now.bootMilliseconds)
        startTrials[app]?.noteServed(now: now.bootMilliseconds)
    }

    /// Records that APNs accepted a push for an update token.
    mutating func noteServed(_ destination: Destination, now: Moment, into effects: inout [CoreEffect]) {
        noteServed(app: destination.app, now: now)
        guard let entry = tokens[destination], !entry.wasServed || entry.doubt != nil else { return }
        tokens[destination]!.wasServed = true
        guard entry.doubt != nil else { return }
        tokens[destination]!.doubt = nil
        counters.tokensRevived += 1
        if trials[destination.app]?.tried(isTaken: true, now: now.bootMilliseconds) == true {
            effects.append(.notice(.tokensRevived(app: destination.app)))
        }
    }

    // MARK: Tokens that die together

    /// How long a phone shows an activity at most (Docs/APNs.md 5.7), in milliseconds: then all its tokens die.
    private static let activityMilliseconds: Int64 = 8 * 3_600_000

    /// Handles an update token that APNs reports dead. If its phone may still show the activity, the token is kept for
    /// a minute: when most others die too, an APNs fault is likelier than thousands of users deleting the app.
    mutating func handleDeadToken(_ destination: Destination, now: Moment, into effects: inout [CoreEffect]) {
        guard let entry = tokens[destination] else { return }
        let record = slots[entry.slot].record
        // Keep the token even if the record is an end: a phone that misses the end shows the activity for hours.
        guard record?.instance == entry.instance,
            now.age(ofStored: entry.followsSinceMilliseconds) < Self.activityMilliseconds,
            let doubt = takeOut(destination, .dead, now: now, into: &effects)
        else { return removeToken(destination, into: &effects) }
        guard doubt.tries == 0 else { return wait(for: destination, doubt, now: now) }
        trials[destination.app, default: TokenTrials()].died(destination, now: now.bootMilliseconds)
    }

    /// How many dead tokens of an app are kept because most died at once; 0 if that has not happened recently.
    public func tokensDoubted(app: UInt16, now: Moment) -> Int {
        guard let trials = trials[app], let kept = deadKept[app] else { return 0 }
        let goesOn = trials.areAllScoutsRefused && kept >= TokenTrials.deathsMin
        return goesOn || trials.haveManyDied(now: now.bootMilliseconds) ? kept : 0
    }
}
