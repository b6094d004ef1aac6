import CoreTypes
import Delivery
import LiveActivity

/// What becomes of released records when their shard is handed over. If a record may have left, the next owner drops
/// its alert, and drops a start or the record beside the newest altogether. So those that have certainly not arrived
/// are put back as if they had never been released.
extension OwnerCore {
    /// The shards whose starts are being sent.
    package var shardsWithStarts: [UInt16] { starts.shardsSending }

    /// Whether an alert or important event of the shard is on its way, which a hand-over now could cut short.
    package func isSendingFragile(in shard: UInt16) -> Bool {
        owns(shard) && shards[Int(shard)].names.contains { $0.isSendingFragile }
    }

    /// Whether a lane has yet to give back a record for putting back. It does so at once, unless a request is out.
    package func awaitsRecalled(in shard: UInt16) -> Bool {
        guard owns(shard) else { return false }
        return shards[Int(shard)].names.contains {
            $0.unsettled.contains { $0.isRecalled && !$0.isPassedOn && $0.inLanes > 0 }
        }
    }

    /// Asks the lanes for the shard's records that can be put back. Returns whether there were any.
    func recallRecords(of shard: UInt16) -> Bool {
        let before = recalledNames.count
        for name in shards[Int(shard)].names {
            guard let sending = name.recordToPutBack else { continue }
            recall(sending, of: name, from: name.audience(of: sending))
            recalledNames.append(name)
        }
        return recalledNames.count > before
    }

    func recall(_ sending: Sending, of name: Name, from followers: [Follower]) {
        guard !sending.isRecalled else { return }
        sending.isRecalled = true
        for recall in followers.compactMap(name.recall) {
            // When all nodes stop, the shard's last writes may never be committed, so the lanes hear of it now.
            // They hear of it again after those writes, which the record's own offer may be waiting for.
            if gate.count(of: name.shard) > 0 { afterWrites(name.shard, recall) }
            effects.append(recall)
        }
    }

    /// Puts back the records that lanes had given back before their shard was paused. It happens at the end of a turn,
    /// where the rows get into a batch.
    func putRecalledBack() {
        while let name = recalledNames.popLast() {
            putBack(name)
            guard let alert = name.passedOnAlerts.first else { continue }
            for follower in name.audience(of: alert) { noteUnrung(follower, of: name) }
        }
    }

    /// Recalls what a name of a paused shard can put back, and takes its release back once no lane has it any more.
    func putBack(_ name: Name) {
        guard shards[Int(name.shard)].isPaused else { return }
        while let sending = name.recordToPutBack {
            recall(sending, of: name, from: name.audience(of: sending))
            guard sending.inLanes == 0, mutant != .startNotPutBack || !sending.isStart else { return }
            takeBackRelease(of: sending, name)
        }
    }

    private func takeBackRelease(of sending: Sending, _ name: Name) {
        if sending.isStart { removeStartsUnderWay(name) }
        name.takeBackRelease(of: sending, now: now)
        writeNamed(name, .intent, SmallRows.encodeIntent(born: name.intended))
        shards[Int(name.shard)].putBack = openBatch.number
        guard sending === name.beside else { return }
        // An end waits for nothing that APNs has put off, and an instance that ends before its start is not started.
        let isEnded = name.isEndedByNewest(sending) && name.newest?.isDue(now: now) == true
        if isEnded { dropBeside(name) } else { writeBeside(name) }
    }

    /// Offers a record that cannot be put back, because it may have reached a device, to the followers that lack it.
    func finishGivenBack(_ name: Name) {
        guard name.recordToPutBack == nil, let sending = name.owedBeforeHandOver, !withhold(name) else { return }
        serveOwed(sending, of: name)
    }
}

extension Name {
    /// The offer that takes back what a follower's lane has of this name; nil if it has nothing.
    func recall(from follower: Follower) -> OwnerEffect? {
        follower.underWay.map { .offer(PushItem(recalling: $0.ticket, upTo: offerCount), [follower.destination]) }
    }

    /// Whether a recall has stopped the retry after a lost answer. The event must stay unsettled to be sent again.
    func isReplayRecalled(_ report: LaneReport, from follower: Follower?, now: Moment) -> Bool {
        guard report.outcome == .unknown, let follower, follower.awaits(report.offer), let sending = follower.underWay
        else { return false }
        return sending.isRecalled && !sending.isStart && isWanted(sending, by: follower, now: now)
    }

    fileprivate var isSendingFragile: Bool {
        unsettled.contains { $0.isFragile && $0.tally.outstanding > 0 && $0 !== recordToPutBack }
    }

    /// The released start or put-off record that has reached no device, unless a later record has been offered since.
    fileprivate var recordToPutBack: Sending? {
        unsettled.first {
            ($0 === newest || $0 === beside) && intended <= $0.born && $0.tally.outstanding > 0
                && $0.tally.accepted == 0 && $0.tally.unknown == 0 && !$0.mayHaveArrived
                && ($0.isStart || isPutOffForOnlyFollower($0))
        }
    }

    /// Whether APNs has put off a record that a hand-over would harm, or an older one that it waits behind. A record
    /// with several followers is left alone, because a recall would hold up those that APNs does serve.
    private func isPutOffForOnlyFollower(_ sending: Sending) -> Bool {
        guard sending.isFragile, sending.tally.offered == 1, !sending.wentToOthers, !sending.isPassedOn,
            sending.isRecalled || unsettled.contains(where: { $0.isDeferred && $0.ticket == sending.ticket })
        else { return false }
        let audience = audience(of: sending)
        return audience.count == 1 && sending.counts(audience[0]) && audience[0].isNew(to: sending)
    }

    fileprivate func takeBackRelease(of sending: Sending, now: Moment) {
        (sending.release, sending.tally, sending.devices) = (nil, Tally(), [])
        sending.isStored = sending === beside
        intended = min(intended, sending.born - 1)
        takeOwed(nil, now: now)
    }
}
