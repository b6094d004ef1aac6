import CarillonActivityTypes
import CarillonCluster
import CarillonCoreTypes
import CarillonOwner
import CarillonPrimitives
import Codes
import LiveActivity
import Wire

/// Checks `put` and `end`, which are then routed like any event.
extension Gateway {
    /// Checks the audience and the payloads of a call whose caller may use its activity. Routes it and returns nil, or
    /// else returns the refusal.
    @inline(never)
    mutating func inspect(
        _ publish: Publish, _ put: PutCall, app: UInt16, _ session: Session, _ core: NodeCore, now: Moment
    ) -> Nack? {
        if publish.audience != nil, let nack = refusal(ofStart: publish, app, session) { return nack }
        let review: PutReview = review(publish, put, app: app, now: now)
        switch review.verdict {
        case .refused(let nack): return nack
        case .accepted(let inspection):
            trace(publish, .taken(from: session.user))
            var warnings: [WireFinding] = review.warnings(
                reachesAndroid: settings.androidApps.contains(app), linkAttribute: settings.linkAttributes[app])
            if let warning = warning(ofStart: publish, app, core) { warnings.insert(warning, at: 0) }
            if core.owner.pauses.isPaused(app) { warnings.insert(.pushesPaused, at: 0) }
            warnings += review.notes
            if !settings.repeatsPriority5, publish.priority != 10 { warnings.append(.unrepeatedPriority5) }
            let call = Call(
                caller: .session(session.serial), user: session.userBytes, warnings: warnings, since: arrivedAt,
                subject: handled?.subject)
            accept(review.routed, inspection, call, app: app, core, now: now)
            return nil
        }
    }

    /// Reviews a large call in compact JSON.
    private func review(_ publish: Publish, _ put: PutCall, app: UInt16, now: Moment) -> PutReview {
        func review(_ publish: Publish, _ put: PutCall) -> PutReview {
            PutReview(publish, call: put, app: app, linters: settings.linters, nowMilliseconds: now.wall)
        }
        guard let compact = publish.compactedCall, let call = compact.put else { return review(publish, put) }
        return review(compact, call)
    }
}

extension PutInput {
    /// `event` is what the call would be as a `publish`, with its audience.
    init(_ event: consuming PublishInput, of publish: Publish, _ call: PutCall) {
        let audience: StartTargets? = event.targets.take()
        self.init(
            event: event, priority: publish.priority, audience: audience, wantsFallback: publish.fallback, call: call)
    }
}

extension Ack {
    init(_ response: PutResponse, sequence: Int64) {
        self.init(response.event, sequence: sequence)
        warnings += response.warnings.map { fault in
            var warning = WireFinding(warning: fault.code, at: fault.place)
            // A command that was cut to fit could name another activity.
            if (1...ProducerProtocol.textBytesMax).contains(fault.detail.utf8.count) { warning.text = fault.detail }
            return warning
        }
        guard let id = EventID(bytes: response.event.eventID) else { return }
        putReports = [PutReport(result: response.result, id: id, cards: response.cards, isWatched: response.isWatched)]
    }
}
