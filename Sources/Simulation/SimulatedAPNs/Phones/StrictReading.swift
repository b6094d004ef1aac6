internal import LiveActivity

/// What a strict phone does with a push: the worst that other senders report of real ones (Docs/APNs.md 4.10).
enum StrictReading {
    case shows
    case showsSilently
    /// The phone is locked, and applies the push when its user opens the app.
    case holds
    case drops

    init(_ doubts: [PhoneDoubt], isStart: Bool) {
        let fatal: [PhoneDoubt] =
            [.alertWithoutTitle, .staleStart, .endWithoutState] + (isStart ? [.alertWithoutBody] : [])
        if doubts.contains(where: fatal.contains) {
            self = .drops
        } else if doubts.contains(.lowPriority) {
            self = .holds
        } else {
            self = doubts.isEmpty ? .shows : .showsSilently
        }
    }
}

extension Message {
    func doubts(onArrivalAt now: Int64) -> [PhoneDoubt] {
        event == .start && timing.staleAt ?? .max <= now ? doubts + [.staleStart] : doubts
    }

    var silenced: Message {
        Message(
            sequence: sequence, event: event, timestampSeconds: timestampSeconds, state: state, alertIdentity: nil,
            alert: alert, acceptedAtMilliseconds: acceptedAtMilliseconds, timing: timing, verdicts: verdicts)
    }
}
