internal import CarillonRandomness
internal import LiveActivity

/// Chooses how long a lane backs off after a failed request, and what may end that backoff early.
struct RetryDelays: ~Copyable {
    typealias Delay = (milliseconds: Int64, rest: Lane.Rest)

    private let settings: LaneSettings
    private var random: SplitMix64

    /// `seed` decides the jitter.
    init(settings: LaneSettings, seed: UInt64) {
        self.settings = settings
        random = SplitMix64(seed: seed)
    }

    /// The backoff for a response; nil if its request is retried at once or never.
    func backOff(_ pace: Verdict.Pace) -> BackOff? {
        switch pace {
        case .never, .immediately: nil
        case .throttled: settings.throttled
        case .serverError: settings.serverError
        case .configuration: settings.configuration
        }
    }

    /// The delay after a refusal, which `lane.failures` already counts.
    mutating func afterRefusal(of lane: Lane, verdict: Verdict, pace: BackOff) -> Delay {
        let wait: Int64 = pace.delay(failures: lane.failures, random: &random)
        if let asked = verdict.response.waitMilliseconds {
            // An `asked` backoff never ends early, so cap the lane's own delay unless the response was a 429.
            let own: Int64 = verdict.response.status == 429 ? wait : min(wait, settings.newsWaitMilliseconds)
            return (max(own, asked), .asked)
        }
        switch verdict.reaction {
        case .configuration: return (wait, .refusal)
        case .unclear: return (wait, .unclear)
        case _ where verdict.pace == .serverError || verdict.response.status >= 500:
            // The core offers nothing newer while an important update waits, so cap the backoff as a newer item would.
            let holdsNews: Bool = lane.current.map { $0.item.important && $0.item.event == .update } ?? false
            return (holdsNews ? min(wait, settings.newsWaitMilliseconds) : wait, .serverError)
        default: return (wait, .asked)
        }
    }

    /// The delay after more than `immediateRetriesMax` attempts that were certainly not processed.
    mutating func afterUnprocessed(attempts: Int) -> Delay {
        (settings.unprocessed.delay(failures: attempts - settings.immediateRetriesMax, random: &random), .asked)
    }

    /// The delay after a lost response, which `lane.failures` already counts.
    mutating func afterLoss(of lane: Lane) -> Delay {
        if lane.isSilencer {
            let wait: Int64 = settings.serverError.delay(failures: lane.failures, random: &random)
            return (min(wait, settings.newsWaitMilliseconds), .silence)
        }
        let further: Int = lane.failures - settings.replaysMax
        guard further > 0 else { return (settings.replay.delay(failures: lane.failures, random: &random), .replay) }
        return (settings.serverError.delay(failures: further, random: &random), .losses)
    }
}
