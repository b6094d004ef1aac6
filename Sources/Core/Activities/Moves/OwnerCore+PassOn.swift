import CoreTypes
import Delivery
import LiveActivity

/// Passes an alert that has reached only some of its tokens on to the next owner. The intent stays, and an `UnrungRow`
/// makes an exception for each token that the alert has certainly not reached.
///
/// Only one owner can use such a row. The one that writes it never offers the record again, and the one that reads it
/// rings only after it has committed the row's replacement. A crash in between loses the alert, but never repeats it.
///
/// An important alert beside the newest record is passed on too. A token has one row, about the first alert that it
/// lacks, and that row also says that the token has been sent nothing newer.
extension OwnerCore {
    /// Recalls the alerts of a paused shard that is about to be given up. Returns whether anything is to be written.
    package func passOnAlerts(of shard: UInt16) -> Bool {
        guard owns(shard), shards[Int(shard)].isPaused else { return false }
        var room = settings.passedOnTokensMax
        var storesBeside = false
        for name in shards[Int(shard)].names {
            for alert in name.unfinishedAlerts where !alert.isRecalled && !alert.isExpired(now: now) {
                // After a load all tokens lack an unsettled record, also those on which it has rung.
                let unrung = name.audience(of: alert).filter { $0.lacks(alert) && $0.isNew(to: alert) }
                guard !unrung.isEmpty else { continue }
                // The record is stored even if there is no room for its tokens, so that the next owner counts the loss.
                if alert === name.beside {
                    (alert.isStored, storesBeside) = (true, true)
                    writeBeside(name)
                    shards[Int(shard)].putBack = openBatch.number
                }
                guard unrung.count <= room else { continue }
                room -= unrung.count
                alert.isPassedOn = true
                recall(alert, of: name, from: unrung)
                recalledNames.append(name)
            }
        }
        return storesBeside || room < settings.passedOnTokensMax
    }

    /// Writes the row of a token that a passed-on alert has not reached, unless a lane still has the alert for it.
    func noteUnrung(_ follower: Follower, of name: Name) {
        let alerts = name.passedOnAlerts
        guard let alert = alerts.first(where: { follower.sent < $0.born && follower.lacks($0) }),
            let last = alerts.last, let token = tokens[follower.destination], token.doubt == nil
        else { return }
        follower.sent = last.born
        name.followers.setBehind(follower, true)
        let epoch = alert === name.beside ? shards[Int(name.shard)].epoch : 0
        let row = UnrungRow(alert.record, wasServed: token.wasServed, besideIn: epoch)
        write(name, .behind, tokenKey(follower.destination), row.bytes)
        shards[Int(name.shard)].putBack = openBatch.number
    }

    /// The tokens whose rows say that a loaded alert has not reached them.
    func tokensUnrung(by alert: Sending, of name: Name, _ rows: [Destination: UnrungRow]) -> [Follower] {
        guard !rows.isEmpty, name.mayPassOn(alert) else { return [] }
        let epoch = shards[Int(name.shard)].epoch
        return name.audience(of: alert).filter { follower in
            guard follower.isBehind, let row = rows[follower.destination] else { return false }
            return row.isAbout(alert.record) && (alert === name.newest || row.holdsForBeside(in: epoch))
        }
    }

    /// Lets the loaded alerts ring for the tokens whose rows say that they have not. Returns whether the newest
    /// record has such rows.
    func resumeAlerts(of name: Name, _ rows: [Destination: UnrungRow]) -> Bool {
        guard !rows.isEmpty else { return false }
        var resumed: Sending?
        for alert in name.unfinishedAlerts {
            let unrung = tokensUnrung(by: alert, of: name, rows)
            if alert === name.beside { name.releaseLoaded(alert, onlyTo: unrung, now: now) }
            for follower in unrung {
                write(name, .behind, tokenKey(follower.destination), [1])
                tokens[follower.destination]?.setServed(rows[follower.destination]?.wasServed == true)
                follower.sent = 0
                name.owe(follower, now: now)
            }
            if mutant == .passedOnAlertRingsForAll, !unrung.isEmpty {
                for follower in name.audience(of: alert) { follower.sent = 0 }
            }
            // The newest alert also rings on the tokens that have yet to get the older one.
            guard !unrung.isEmpty || resumed != nil else { continue }
            name.queueOffer(after: openBatch.number)
            // The intent must never be taken back, because the alert may have rung on tokens that have left since.
            alert.wentToOthers = true
            if !unrung.isEmpty { resumed = alert }
        }
        return resumed === name.newest
    }
}

extension Name {
    /// The records that were recalled for the next owner to ring, the older one first.
    var passedOnAlerts: [Sending] { [beside, newest].compactMap { $0?.isPassedOn == true ? $0 : nil } }

    /// Whether the newest record is an important alert that was passed on. Its tokens' rows would not hold beside a
    /// later event, so that has to wait for the next owner.
    var isLeavingWithAlert: Bool { newest.map { $0.isPassedOn && $0.isImportant } ?? false }

    /// Whether a record was passed on that is newer than this event.
    func hasPassedOn(after born: UInt64) -> Bool {
        newest.map { $0.isPassedOn && $0.born > born } == true || beside.map { $0.isPassedOn && $0.born > born } == true
    }

    /// Whether a record is an alert for tokens that may have begun to leave, and is the newest or holds that back.
    fileprivate func mayPassOn(_ sending: Sending) -> Bool {
        !isChannel && sending.record.layout.hasAlert && !sending.isStart && hasIntent(for: sending)
            && (sending === newest || sending === beside && holdsBack(sending) && !sending.stands)
    }

    /// The alerts that can be passed on and have no outcome, the older one first.
    fileprivate var unfinishedAlerts: [Sending] { unsettled.filter(mayPassOn) }

    /// Releases the loaded record beside the newest to these tokens alone, because any other may show a newer state.
    /// Tokens that register from now on are latecomers, and skip it.
    fileprivate func releaseLoaded(_ older: Sending, onlyTo unrung: [Follower], now: Moment) {
        for follower in audience(of: older) { follower.has = older.born }
        for follower in unrung { follower.has = 0 }
        release(older, now: now)
        for follower in audience(of: older) { catchUp(follower, hasSettled: false) }
    }
}
