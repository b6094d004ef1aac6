import CarillonPrimitives
import LiveActivity

/// Decides what a response or a failure means for its lane.
extension LaneTable {
    func conclude(_ lane: Lane, _ outcome: LaneReport.Outcome) {
        lane.failures = 0
        lane.finish(outcome, &reports)
        goOn(lane, again: false)
    }

    /// Handles the response to a request whose key this node no longer owns. The item gets no report, but a dead
    /// destination or a backoff still applies to the lane's waiting item.
    func endWithdrawn(_ lane: Lane, _ verdict: Verdict, _ now: Moment) {
        switch verdict.reaction {
        case .dropToken, .channelGone: dropDeadDestination(lane, verdict.response)
        case .later, .configuration:
            lane.current = nil
            guard lane.hasWaiting, let pace = backOff(verdict.pace) else { return goOnWithout(lane) }
            sleep(lane, after: verdict, pace, now)
        case .accepted, .fix, .unclear, .channelLimit, .signAgain, .reconnect: goOnWithout(lane)
        }
    }

    func goOnWithout(_ lane: Lane) {
        lane.current = nil
        goOn(lane, again: false)
    }

    /// Reports both items of the lane as `gone`, because APNs says that the destination no longer exists.
    func dropDeadDestination(_ lane: Lane, _ response: ProviderResponse) {
        let outcome = LaneReport.Outcome.gone(
            status: response.status, reason: response.text, sinceMilliseconds: response.sinceMilliseconds)
        lane.finish(outcome, &reports)
        // A waiting item would get the same response. The core knows whether the destination was registered again
        // since.
        lane.finishWaiting(outcome, &reports)
        conclude(lane, outcome)
    }

    func abandon(_ lane: Lane) {
        lane.finish(.environmentUnavailable, &reports)
        lane.finishWaiting(.environmentUnavailable, &reports)
        goOn(lane, again: false)
    }

    func refuse(_ lane: Lane, _ response: ProviderResponse, _ now: Moment) {
        noteRefused(lane, response, now)
        conclude(lane, .failed(status: response.status, reason: response.text))
    }

    /// Handles a refusal with an unknown reason. The item may be at fault, so a newer item replaces it. A proxy may be
    /// at fault instead, so the item is retried if it is the newest.
    func handleUnclearRefusal(_ lane: Lane, _ verdict: Verdict, _ now: Moment) {
        guard !lane.isSentOnce, !lane.hasWaiting else { return refuse(lane, verdict.response, now) }
        noteRefused(lane, verdict.response, now)
        lane.current?.refusal = .failed(status: verdict.response.status, reason: verdict.response.text)
        deferCurrent(lane, verdict.response.text(now: now))
        sleep(lane, after: verdict, settings.serverError, now)
    }

    func postpone(_ lane: Lane, _ verdict: Verdict, _ now: Moment) {
        guard verdict.retryable else { return refuse(lane, verdict.response, now) }
        guard let pace = backOff(verdict.pace) else { return sendAgain(lane, now) }
        // Record a 429 here so that status shows it: the pool ignores it, and expired events never count as late.
        if verdict.response.status == 429 { noteRefused(lane, verdict.response, now) }
        deferCurrent(lane, verdict.response.text(now: now))
        sleep(lane, after: verdict, pace, now)
    }

    func sleep(_ lane: Lane, after verdict: Verdict, _ pace: BackOff, _ now: Moment) {
        lane.failures = min(lane.failures + 1, 64)
        let wait = pace.delay(failures: lane.failures, random: &random)
        if let asked = verdict.response.waitMilliseconds {
            // An `asked` backoff never ends early, so cap the lane's own delay unless the response was a 429.
            let own = verdict.response.status == 429 ? wait : min(wait, settings.newsWaitMilliseconds)
            return sleep(lane, milliseconds: max(own, asked), .asked, now)
        }
        switch verdict.reaction {
        case .configuration: sleep(lane, milliseconds: wait, .refusal, now)
        case .unclear: sleep(lane, milliseconds: wait, .unclear, now)
        case _ where verdict.pace == .serverError || verdict.response.status >= 500:
            // The core offers nothing newer while an important update waits, so cap the backoff as a newer item would.
            let holdsNews = lane.current.map { $0.item.important && $0.item.event == .update } ?? false
            sleep(lane, milliseconds: holdsNews ? min(wait, settings.newsWaitMilliseconds) : wait, .serverError, now)
        default: sleep(lane, milliseconds: wait, .asked, now)
        }
    }

    func sendAgain(_ lane: Lane, _ now: Moment) {
        let attempts = (lane.current?.unprocessed ?? 0) + 1
        lane.current?.unprocessed = attempts
        guard attempts > settings.immediateRetriesMax else { return goOn(lane, again: true) }
        guard !lane.key.isInOtherEnvironment else { return abandon(lane) }
        let wait = settings.unprocessed.delay(
            failures: attempts - settings.immediateRetriesMax, random: &random)
        deferCurrent(lane, "unprocessed")
        sleep(lane, milliseconds: wait, .asked, now)
    }

    func replay(_ lane: Lane, _ now: Moment) {
        lane.current?.mayHaveArrived = true
        guard !lane.isSentOnce else { return conclude(lane, .unknown) }
        guard !lane.key.isInOtherEnvironment else { return abandon(lane) }
        lane.failures = min(lane.failures + 1, 64)
        let further = lane.failures - settings.replaysMax
        if lane.hasWaiting {
            let isEnd = lane.current?.item.event == .end
            // A superseded item needs no replay; `choose` reports it.
            if !isEnd, !lane.isSilencer { return goOn(lane, again: false) }
            // The waiting item belongs to another key. An unconfirmed `end` may delay it only for `replaysMax` replays.
            if isEnd, further > 0 { return conclude(lane, .unknown) }
        }
        deferCurrent(lane, "answer lost")
        if lane.isSilencer {
            let wait = settings.serverError.delay(failures: lane.failures, random: &random)
            return sleep(lane, milliseconds: min(wait, settings.newsWaitMilliseconds), .silence, now)
        }
        let pace = further > 0 ? settings.serverError : settings.replay
        let wait = pace.delay(failures: further > 0 ? further : lane.failures, random: &random)
        sleep(lane, milliseconds: wait, further > 0 ? .losses : .replay, now)
    }

    private func backOff(_ pace: Verdict.Pace) -> BackOff? {
        switch pace {
        case .never, .immediately: nil
        case .throttled: settings.throttled
        case .serverError: settings.serverError
        case .configuration: settings.configuration
        }
    }

    private func deferCurrent(_ lane: Lane, _ reason: String) {
        lane.deferCurrent(reason, replaysMax: settings.replaysMax, &reports)
    }
}
