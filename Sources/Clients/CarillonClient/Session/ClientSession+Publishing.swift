import Codes
import Wire

/// Sends, retries and settles publishes, keeping the events of each name in order.
extension ClientSession {
    /// The limits of APNs, which the code's usual remedy names, are not what such a call exceeds.
    private static let callTooLarge: Code = .tooLarge.advising(
        "Send the call over HTTP (in the CLI, with --url), which takes \(PutCall.bodyBytesMax) bytes, or shorten its "
            + "timeline or audience.")

    /// A publish is handed over.
    func submit(_ submission: Submission) {
        guard !isClosing, phase != .closed else {
            return report(submission, .failure(Refusal(Fault(.clientClosed))))
        }
        // The node would cut the connection instead of answering, each time that the event is sent again.
        guard submission.publish.payload.count <= ProducerProtocol.payloadBytesMax else {
            let fault = Fault(.tooLarge, "\(submission.publish.payload.count) bytes", at: "payload")
            return report(submission, .failure(Refusal(fault)))
        }
        if let entries = submission.publish.timeline, let fault = Self.sizeFault(of: entries) {
            return report(submission, .failure(Refusal(fault)))
        }
        if let size = submission.publish.put?.body.count, size > ProducerProtocol.publishHeaderBytesMax {
            let detail: String = "the body has \(size) bytes; the limit is \(ProducerProtocol.publishHeaderBytesMax)"
            return report(submission, .failure(Refusal(Fault(Self.callTooLarge, detail))))
        }
        if submission.publish.audience != nil, let fault = Self.headerFault(of: submission.publish) {
            return report(submission, .failure(Refusal(fault)))
        }
        if gate.isActive, !gate.letThrough(submission, mark: nextRequest) { return }
        waiting.append(submission)
    }

    private static func sizeFault(of entries: [TimelineEntry]) -> Fault? {
        guard entries.count <= TimelineEntry.countMax else {
            return Fault(.badField, "must have at most \(TimelineEntry.countMax) entries", at: "timeline")
        }
        return entries.firstIndex { $0.payload.count > ProducerProtocol.payloadBytesMax }
            .map { Fault(.tooLarge, "\(entries[$0].payload.count) bytes", at: TimelineEntry.path($0)) }
    }

    private static func headerFault(of publish: Publish) -> Fault? {
        var longest: Publish = publish
        longest.sequence = ProducerProtocol.sequenceMax
        let size = ProducerMessage.publish(longest).frames()[1].count
        let limit = ProducerProtocol.publishHeaderBytesMax
        let detail: String =
            "the header has \(size) bytes; the limit is \(limit). Split the audience over several starts"
        return size > limit ? Fault(.badField, detail, at: "audience") : nil
    }

    // MARK: Sending

    func sendNew(_ now: Int64) {
        guard resends.isEmpty else { return }
        for submission in takeHeld() { sendFirst(submission, now) }
        while credit.available > 0, !held.isFull, let submission = waiting.popFirst() {
            if mustWait(submission.publish) {
                held.append(submission)
            } else {
                sendFirst(submission, now)
            }
        }
    }

    private func takeHeld() -> [Submission] {
        guard held.mayGo, credit.available > 0 else { return [] }
        let targets = targets
        return held.removeSendable(credit.available) { targets[$0] ?? TargetTrack() }
    }

    /// Whether an event must be held until earlier events for its names are answered.
    private func mustWait(_ publish: Publish) -> Bool {
        func isBusy(_ name: Target) -> Bool { held.holds(name) || targets[name]?.hasRoom(for: publish) == false }
        return isBusy(publish.target) || publish.activity.map(isBusy) ?? false
    }

    private func sendFirst(_ submission: Submission, _ now: Int64) {
        var submission = submission
        submission.publish.sequence = nextPublish
        nextPublish += 1
        track(submission.publish)
        send(submission, now)
    }

    private func track(_ publish: Publish) {
        targets[publish.target, default: TargetTrack()].noteSent(publish)
        if let activity = publish.activity { targets[activity, default: TargetTrack()].noteSent(publish) }
    }

    private func send(_ submission: Submission, _ now: Int64) {
        var submission = submission
        submission.sentAt = now
        submission.isOut = true
        pending[submission.publish.sequence] = submission
        if let feature = unsupportedFeature(of: submission.publish) {
            let detail: String = "this node does not support \(feature); upgrade the cluster"
            settlePending(submission.publish.sequence, .failure(Refusal(Fault(.unsupportedVersion, detail))))
            return
        }
        if let most = frameBytesMax, let size = ProducerMessage.publish(submission.publish).frames().map(\.count).max(),
            size > most
        {
            let detail: String = "the request has a frame of \(size) bytes, and `limits.frame_bytes` allows \(most)"
            let fault: Fault =
                submission.publish.put == nil
                ? Fault(.badField, detail, at: "audience") : Fault(Self.callTooLarge, detail)
            settlePending(submission.publish.sequence, .failure(Refusal(fault)))
            return
        }
        credit.send()
        statistics.sent += 1
        effects.append(.send(.publish(submission.publish)))
    }

    /// What the session's node would ignore in this event.
    private func unsupportedFeature(of publish: Publish) -> String? {
        func lacks(_ capability: String) -> Bool { !nodeCapabilities.contains(capability) }
        if let feature = publish.putFeature, lacks(PutCall.capability) { return feature }
        if publish.timeline != nil, lacks(Publish.timelineCapability) { return "timelines" }
        if publish.replace, lacks(Publish.replaceCapability) { return "`replace`" }
        let lacksAudiences: Bool = publish.hasAudience && lacks(Audience.capability)
        return lacksAudiences && publish.needsAudienceCapability ? "audiences or localized alerts" : nil
    }

    /// Resends unanswered events after a lost session. An event without a revision is not resent if a newer one for its
    /// key was acknowledged, because the node would take it for the newest.
    func resendLost(_ now: Int64) {
        guard !resends.isEmpty else { return }
        var done = 0
        for sequence in resends {
            guard credit.available > 0 else { break }
            done += 1
            guard let submission = pending[sequence] else { continue }
            if !isOrderedByRevision(submission.publish), isOvertaken(submission.publish) {
                settlePending(sequence, .failure(Refusal(Fault(.noAnswer))))
            } else {
                statistics.repeated += 1
                noteResent(submission.publish)
                send(submission, now)
            }
        }
        resends.removeFirst(done)
    }

    private func noteResent(_ publish: Publish) {
        guard publish.revision == nil || publish.put != nil else { return }
        for case let target? in [publish.target, publish.activity] {
            targets[target]?.resent.updateValue(nil, forKey: publish.sequence)
        }
    }

    /// Ends the retries that a later event of their key has followed. The node may have that one already.
    func giveUpOvertakenRetries() {
        for retry in retries where pending[retry.sequence].map({ !mayRepeat($0) }) ?? false {
            settlePending(retry.sequence, .failure(retry.refusal))
        }
    }

    func retryDue(_ now: Int64) {
        guard !retries.isEmpty else { return }
        let due = retries.filter { $0.at <= now }.sorted { $0.sequence < $1.sequence }
        guard !due.isEmpty else { return }
        retries.removeAll { $0.at <= now }
        for retry in due {
            guard let submission = pending[retry.sequence] else { continue }
            guard mayRepeat(submission) else {
                settlePending(retry.sequence, .failure(retry.refusal))
                continue
            }
            guard !mayHaveNextInstance(submission.publish) else {
                retries.append(Retry(at: now + Self.moveMilliseconds, sequence: retry.sequence, refusal: retry.refusal))
                continue
            }
            guard credit.available > 0 else {
                retries.append(retry)
                continue
            }
            statistics.repeated += 1
            send(submission, now)
        }
    }

    /// Whether a later event that may begin an instance is on its way. Only its answer tells where a retry would land.
    private func mayHaveNextInstance(_ publish: Publish) -> Bool {
        publish.names.contains { name in
            guard name.instance == nil, let beginnings = targets[name]?.beginnings else { return false }
            return beginnings.contains { $0.sequence > publish.sequence && pending[$0.sequence]?.isOut == true }
        }
    }

    /// Whether a newer event of one of its names was acknowledged.
    private func isOvertaken(_ publish: Publish) -> Bool {
        func isOvertaken(_ target: Target) -> Bool {
            targets[target].map { $0.newestAcknowledged > publish.sequence } ?? false
        }
        return isOvertaken(publish.target) || publish.activity.map(isOvertaken) ?? false
    }

    /// Whether the node can tell that the event is older than those after it. Revisions count anew in each instance,
    /// and a `put` can open one whatever its revision.
    private func isOrderedByRevision(_ publish: Publish) -> Bool {
        publish.revision != nil && publish.put == nil
            && publish.names.allSatisfy { $0.instance != nil || targets[$0]?.newestBegun ?? -1 < publish.sequence }
    }

    /// Whether an event may be sent once more on its own: not after a newer one of its key, unless its revision keeps
    /// it in order.
    private func mayRepeat(_ submission: Submission) -> Bool {
        let publish = submission.publish
        guard !isOrderedByRevision(publish) else { return true }
        return targets[publish.target]?.newestSent == publish.sequence
            && publish.activity.map { targets[$0]?.newestSent == publish.sequence } ?? true
    }

    // MARK: Answers

    func acknowledge(_ ack: Ack, _ now: Int64) {
        lastAck = (now, max(lastAck.sentAt, pending[ack.sequence]?.sentAt ?? .min))
        // An ack may arrive for an event that is waiting to be resent. Its credit was already returned.
        let isOut = pending[ack.sequence]?.isOut ?? false
        if !unserved.isEmpty, let target = pending[ack.sequence]?.publish.target { unserved[target] = nil }
        guard settlePending(ack.sequence, mayBeDisplaced(ack) ? .failure(Self.displaced) : .success(ack)) else {
            statistics.unexpected += 1
            return
        }
        if isOut { credit.answer() }
    }

    private func mayBeDisplaced(_ ack: Ack) -> Bool {
        guard ack.repeated || ack.activity?.repeated == true, let publish = pending[ack.sequence]?.publish else {
            return false
        }
        if ack.repeated, targets[publish.target]?.mayBeDisplaced(ack.sequence, version: ack.version) == true {
            return true
        }
        guard let half = ack.activity, half.repeated, let activity = publish.activity else { return false }
        return targets[activity]?.mayBeDisplaced(ack.sequence, version: half.version) == true
    }

    private static let displaced = Refusal(
        Fault(.reusedID, "an earlier event may have been stored after this one; publish its state under a new ID"))

    func refusePublish(_ nack: Nack, _ sequence: Int64, _ now: Int64) {
        guard let submission = pending[sequence] else {
            statistics.unexpected += 1
            return
        }
        if submission.isOut {
            credit.answer()
            pending[sequence]?.isOut = false
        }
        if nack.mayBeServedElsewhere, unserved.count < Self.unservedMax {
            unserved[submission.publish.target] = unserved[submission.publish.target] ?? now
        }
        guard let wait = wait(after: nack), now + wait < submission.deadline, mayRepeat(submission) else {
            // A `put` has no ID, so a resent one is refused if it was stored before. It has then displaced nothing.
            if submission.publish.put != nil, nack.known == .ended || nack.known == .superseded {
                targets[submission.publish.target]?.resent.removeValue(forKey: sequence)
            }
            settlePending(sequence, .failure(Refusal(nack)))
            return
        }
        // The refusal is for an earlier attempt, and the event is already queued for resending.
        guard submission.isOut else { return statistics.unexpected += 1 }
        retries.append(Retry(at: now + wait, sequence: sequence, refusal: Refusal(nack)))
    }

    /// The delay before resending a refused event; nil if the refusal is final. A shard move is always retried, even
    /// without a retry time from the node: moves finish, and an event ID is not accepted twice.
    private func wait(after nack: Nack) -> Int64? {
        nack.retryMilliseconds ?? (nack.known == .shardMoves ? Self.moveMilliseconds : nil)
    }

    func expirePublishes(_ now: Int64) {
        let refusal = timeOut(now)
        while let first = waiting.first, first.deadline <= now {
            _ = waiting.popFirst()
            settle(first, .failure(refusal))
        }
        for submission in held.takeLate(now: now) { settle(submission, .failure(refusal)) }
        let oldest = now - patience.resendMilliseconds
        var late: [Int64] = []
        for (sequence, submission) in pending where submission.deadline <= now || submission.sentAt <= oldest {
            late.append(sequence)
        }
        guard !late.isEmpty else { return }
        for sequence in late.sorted() {
            guard let submission = pending[sequence] else { continue }
            if submission.deadline <= now {
                if submission.isOut { credit.answer() }
                settlePending(sequence, .failure(refusal))
            } else if submission.isOut, !isQueuedAtNode(submission, now), mayRepeat(submission) {
                credit.answer()
                pending[sequence]?.isOut = false
                retries.append(Retry(at: now, sequence: sequence, refusal: refusal))
            }
        }
    }

    /// Whether the node is still acknowledging what was sent before or with this event. It is slow then, and a second
    /// copy would add to its work and exceed the credit, which it counts by copies.
    private func isQueuedAtNode(_ submission: Submission, _ now: Int64) -> Bool {
        let margin: Int64 = patience.resendMilliseconds / 2
        guard lastAck.at > now - patience.resendMilliseconds else { return false }
        // A slow node's acks come a little out of order, but a prompt one shows that nothing is queued before it.
        let wasPrompt: Bool = lastAck.at < lastAck.sentAt + margin
        return lastAck.sentAt <= submission.sentAt + (wasPrompt ? 0 : margin)
    }

    // MARK: Results

    /// Ends a publish that was sent; false when there is none of this number.
    @discardableResult
    func settlePending(_ sequence: Int64, _ result: Result<Ack, Refusal>) -> Bool {
        guard let submission = pending.removeValue(forKey: sequence) else { return false }
        let publish = submission.publish
        if case .success(let ack) = result {
            targets[publish.target]?.noteAck(sequence, version: ack.version, isRepeat: ack.repeated)
            if let activity = publish.activity {
                let half = ack.activity
                targets[activity]?.noteAck(sequence, version: half?.version ?? 0, isRepeat: half?.repeated ?? true)
            }
        }
        untrack(publish.target, sequence)
        if let activity = publish.activity { untrack(activity, sequence) }
        settle(submission, result)
        return true
    }

    private func untrack(_ target: Target, _ sequence: Int64) {
        guard let index = targets.index(forKey: target) else { return }
        targets.values[index].noteResult(sequence)
        if targets.values[index].unanswered == 0 { targets.remove(at: index) }
        held.answered(target)
    }

    func settle(_ submission: Submission, _ result: Result<Ack, Refusal>) {
        if gate.isActive { gate.settled(submission) }
        report(submission, result)
    }

    private func report(_ submission: Submission, _ result: Result<Ack, Refusal>) {
        if case .success = result { statistics.acknowledged += 1 } else { statistics.refused += 1 }
        effects.append(.settle(submission.ticket, result))
    }
}
