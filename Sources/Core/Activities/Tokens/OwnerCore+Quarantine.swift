import CoreTypes
package import Delivery
import LiveActivity

/// Quarantines tokens that APNs has refused, and tries them again later.
extension OwnerCore {
    /// A token that is not of this app's environment or topic is kept, shown and not sent to.
    func putInQuarantine(_ destination: Destination, _ fault: TokenFault, _ reason: String) {
        if destination.kind == .token {
            guard let doubt = takeOut(destination, fault) else { return }
            wait(for: destination, doubt)
            guard doubt.tries == 0 else { return }
        } else {
            let isKnown = deviceTable.token(destination)?.fault != nil
            refused(destination, fault)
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
    private func takeOut(_ destination: Destination, _ fault: TokenFault) -> TokenDoubt? {
        guard let entry = tokens[destination] else { return nil }
        guard entry.name.isUsed else {
            removeToken(destination)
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
        var row = entry.row
        row.fault = fault
        removeToken(destination)
        quarantine.add(destination, of: entry.name, row: row, doubt: doubt)
        write(entry.name, .token, tokenKey(destination), row.bytes)
        write(entry.name, .behind, tokenKey(destination), doubt.bytes)
        return doubt
    }

    /// Takes a token out of quarantine, as when it is registered again or put on trial. The caller rewrites or deletes
    /// the token's row.
    func leaveQuarantine(_ destination: Destination) {
        guard let token = quarantine.remove(destination) else { return }
        write(token.name, .behind, tokenKey(destination), nil)
    }

    /// Forgets a token in quarantine and its row; nothing when it is not there.
    func removeQuarantined(_ destination: Destination) {
        guard let name = quarantine[destination]?.name else { return }
        leaveQuarantine(destination)
        write(name, .token, tokenKey(destination), nil)
    }

    /// Forgets the quarantined tokens of instances before the one that has just ended, which no trial may ever remove.
    /// While deletions are queued it leaves them to the next instance, so that no token is queued twice.
    func forgetOldQuarantined(_ name: Name) {
        let held = quarantine.destinations(of: name)
        guard !held.isEmpty, !deletions.hasAny(of: name.shard) else { return }
        var rest = Remains(of: name)
        rest.quarantined = held.filter { quarantine[$0].map { $0.row.instance < name.instance } ?? false }
        scheduleDeletion(rest)
    }

    // MARK: Trials

    /// A checksum of the app's settings that decide whether APNs accepts a token.
    private func appChecksum(_ destination: Destination) -> UInt32 { settings.appChecksums[destination.app] ?? 0 }

    /// How often a token that APNs had served is tried with growing pauses of ten seconds and more, because APNs may
    /// be wrong for a while. After that it is not tried again.
    private static let servedTries = 6

    /// Notes when a token in quarantine is to be tried again.
    private func wait(for destination: Destination, _ doubt: TokenDoubt) {
        let (boot, age) = (now.bootMilliseconds, now.age(ofStored: doubt.sinceMilliseconds))
        let pause = TokenTrials.pauses.lowerBound
        // A producer that registers one bad token again and again must not fill the queues. There are five of them.
        if trials[destination.app]?.queuedCount ?? 0 > 6 * quarantine.count + 64 {
            trials[destination.app]?.dropObsolete { quarantine[$0] != nil }
        }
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
    func retryQuarantined(of apps: Set<UInt16>) {
        guard !apps.isEmpty else { return }
        for (_, destinations) in quarantine.byName.all.sorted(by: { $0.key < $1.key }) {
            for destination in destinations where apps.contains(destination.app) {
                guard let doubt = quarantine[destination]?.doubt, doubt.fault != .dead else { continue }
                if doubt.appChecksum != appChecksum(destination) { wait(for: destination, doubt) }
            }
        }
    }

    /// A row says that the token is in quarantine. If the row about its refusal is lost, the token is tried as if the
    /// app's settings had changed.
    func restoreQuarantined(_ destination: Destination, _ name: Name, _ row: TokenRow, _ known: TokenDoubt?) {
        let doubt =
            known
            ?? TokenDoubt(
                fault: row.fault ?? .wrongEnvironment, appChecksum: ~appChecksum(destination),
                sinceMilliseconds: row.registeredAtMilliseconds)
        var row = row
        row.fault = doubt.fault
        quarantine.add(destination, of: name, row: row, doubt: doubt)
        wait(for: destination, doubt)
    }

    /// Tries refused tokens whose turn it is, and forgets dead ones.
    func tryTokens() {
        guard !trials.isEmpty, maySend, !storeIsFailing else { return }
        for app in trials.keys.sorted() where trials[app]!.isDue(now: now.bootMilliseconds) {
            if trials[app]!.judgeDeaths(now: now.bootMilliseconds) {
                startTrials[app]?.forgetDoubts()
                effects.append(.notice(.tokensDied(app: app)))
            }
            for destination in trials[app]!.takeDoubted() { doubt(ofDevice: destination) }
            for destination in trials[app]!.takeDead(now: now.bootMilliseconds) {
                if quarantine[destination]?.doubt.fault == .dead { removeQuarantined(destination) }
                removeIfStillDead(deviceToken: destination)
            }
            var due = trials[app]!
            let chosen = due.takeDue(now: now.bootMilliseconds) { quarantine[$0] != nil }
            trials[app] = due
            for destination in chosen { putOnTrial(destination) }
        }
    }

    /// A token on trial is in use like any other: it gets the newest state, and the answer says whether it stays.
    private func putOnTrial(_ destination: Destination) {
        guard let held = quarantine[destination], held.name.isUsed else { return }
        // No phone shows that instance any more.
        if held.name.newest != nil, held.name.instance > held.row.instance { return removeQuarantined(destination) }
        leaveQuarantine(destination)
        var row = held.row
        row.fault = nil
        let token = addToken(destination, held.name, row)
        token.setServed(held.doubt.wasServed)
        token.doubt = held.doubt
        write(held.name.shard, token.stored)
        welcome(token)
    }

    /// Records that APNs accepted a push. `entry` is that of an update token.
    func noteServed(_ destination: Destination, _ entry: TokenEntry?) {
        guard destination.kind != .channel else { return }
        if !trials.isEmpty {
            trials[destination.app]?.noteServed(now: now.bootMilliseconds)
            startTrials[destination.app]?.noteServed(now: now.bootMilliseconds)
        }
        guard destination.kind == .token else { return noteUse(of: destination) }
        guard let entry, !entry.wasServed || entry.doubt != nil else { return }
        entry.setServed(true)
        guard entry.doubt != nil else { return }
        entry.doubt = nil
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
    func handleDeadToken(_ destination: Destination) {
        guard let entry = tokens[destination] else { return }
        let record = entry.name.newest?.record
        // Keep the token even if the record is an end: a phone that misses the end shows the activity for hours.
        guard record?.instance == entry.instance,
            now.age(ofStored: entry.followsSinceMilliseconds) < Self.activityMilliseconds,
            let doubt = takeOut(destination, .dead)
        else { return removeToken(destination) }
        guard doubt.tries == 0 else { return wait(for: destination, doubt) }
        trials[destination.app, default: TokenTrials()].died(destination, now: now.bootMilliseconds)
    }

    /// How many dead tokens of an app are kept because most died at once; 0 if that has not happened recently.
    package func tokensDoubted(app: UInt16, now: Moment) -> Int {
        guard let trials = trials[app], let kept = quarantine.deadCounts[app] else { return 0 }
        let goesOn = trials.areAllScoutsRefused && kept >= TokenTrials.deathsMin
        return goesOn || trials.haveManyDied(now: now.bootMilliseconds) ? kept : 0
    }
}
