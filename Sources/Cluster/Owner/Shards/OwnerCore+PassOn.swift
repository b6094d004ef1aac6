import Delivery
import LiveActivity

/// Passes an alert that has reached only some of its tokens on to the next owner. The intent stays, and an `UnrungRow`
/// makes an exception for each token that the alert has certainly not reached.
///
/// Only one owner can use such a row. The one that writes it never offers the record again, and the one that reads it
/// rings only after it has committed the row's replacement. A crash in between loses the alert, but never repeats it.
extension OwnerCore {
    /// Recalls the alerts of a paused shard that is about to be given up. Returns whether there were any.
    func passOnAlerts(of shard: UInt16) -> Bool {
        guard owns(shard), shards[Int(shard)].isPaused else { return false }
        var room = settings.passedOnTokensMax
        for name in shards[Int(shard)].names {
            guard let alert = name.unfinishedAlert, !alert.isRecalled, !alert.isExpired(now: now) else { continue }
            // After a load all tokens lack an unsettled record, also those on which it has rung.
            let unrung = name.audience(of: alert).filter { $0.lacks(alert) && $0.isNew(to: alert) }
            guard !unrung.isEmpty, unrung.count <= room else { continue }
            room -= unrung.count
            alert.isPassedOn = true
            recall(alert, of: name, from: unrung)
            recalledNames.append(name)
        }
        return room < settings.passedOnTokensMax
    }

    /// Writes the row of a token that a passed-on alert has not reached, unless a lane still has the alert for it.
    func noteUnrung(_ follower: Follower, of name: Name) {
        guard let alert = name.newest, alert.isPassedOn, follower.sent < alert.born, follower.lacks(alert),
            let token = tokens[follower.destination], token.doubt == nil
        else { return }
        follower.sent = alert.born
        name.followers.setBehind(follower, true)
        write(name, .behind, tokenKey(follower.destination), UnrungRow(alert.record, wasServed: token.wasServed).bytes)
        shards[Int(name.shard)].putBack = openBatch.number
    }

    /// Lets a loaded alert ring for the tokens whose rows say that it has not. Returns whether there were any.
    func resumeAlert(of name: Name, _ rows: [Destination: UnrungRow]) -> Bool {
        guard !rows.isEmpty, let alert = name.unfinishedAlert else { return false }
        var isResumed = false
        for follower in name.audience(of: alert) where follower.isBehind {
            guard let row = rows[follower.destination], row.isAbout(alert.record) else { continue }
            write(name, .behind, tokenKey(follower.destination), [1])
            tokens[follower.destination]?.setServed(row.wasServed)
            follower.sent = 0
            isResumed = true
        }
        guard isResumed else { return false }
        name.queueOffer(after: openBatch.number)
        // The intent must never be taken back, because the alert may have rung on tokens that have left since.
        alert.wentToOthers = true
        return true
    }
}

extension Name {
    /// The newest record, if it is an alert for tokens that may have begun to leave and has no outcome.
    fileprivate var unfinishedAlert: Sending? {
        guard !isChannel, let newest, newest.record.layout.hasAlert, !newest.isStart, !newest.isSettled,
            hasIntent(for: newest)
        else { return nil }
        return newest
    }
}
