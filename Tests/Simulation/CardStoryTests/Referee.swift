/// A way in which a phone can be wrong.
enum Flaw { case missingCard, surplusCard, oldState, missedAlert, unwantedAlert, unwantedStart }

/// Why a flaw is not counted as a fault. Each is a documented exception to the guarantees.
enum Excuse: String, CaseIterable {
    case startBudget = "iOS's start budget"
    case cardLimit = "a full phone that has not reported"
    case rateLimit = "Carillon's limits on starts"
    case allowPrompt = "an unanswered Allow prompt"
    case failover = "a start lost in a crash"
    case heldRepeat = "a repeat that waited for the hourly limit when its activity moved"
    /// The app did not run between the cause and something else that explains a missing card.
    case unobserved = "a swipe or switch that the app could not observe"
    case asleep = "a start that did not wake the app"
    /// As a swipe while a successor is on its way, or before a new installation.
    case undecided = "a step whose meaning the story leaves open"
    case earlierUser = "a guest who signed in as an earlier user"
    case lostPlace = "a full phone's place that was taken during a mute or restart"
    case lateStop = "a card that a full phone listed after its time"
    case erasedEnd = "the end of an erased activity's earlier run"
    case idlePhone = "the wait for a repeat at priority 10"

    /// How many flaws it may excuse in 1,000 screens: well above the rate over thousands of stories.
    var ceiling: Int {
        switch self {
        case .startBudget: 5
        case .cardLimit: 20
        case .rateLimit: 20
        case .allowPrompt: 130
        case .failover: 5
        case .unobserved: 10
        case .asleep: 25
        case .undecided: 30
        case .earlierUser, .lostPlace, .lateStop, .erasedEnd, .heldRepeat: 2
        case .idlePhone: 10
        }
    }

    fileprivate func covers(_ flaw: Flaw) -> Bool {
        switch self {
        case .failover, .heldRepeat: flaw == .missingCard
        // The start that is lacking may be the one that mutes or unmutes a channel card.
        case .startBudget, .cardLimit, .rateLimit: [.missingCard, .missedAlert, .unwantedAlert].contains(flaw)
        case .unobserved: flaw != .oldState
        // These hold only as long as a card shows their cause, so they are never granted for a time.
        case .allowPrompt, .asleep, .undecided, .idlePhone, .earlierUser, .lostPlace, .lateStop, .erasedEnd: false
        }
    }
}

/// What was checked, and how often an exception excused a flaw.
struct Tally: CustomStringConvertible {
    enum Check: String, CaseIterable {
        case screens
        case cards = "running cards"
        case endedCards = "ended cards"
        case waitingCards = "cards that wait on full phones"
        case runs, retries, starts, alerts, fallbacks, reasons, erasures, verdicts
        case cardlessVerdicts = "verdicts without a card"
        case silences = "silent phones"
        case lateStarts = "starts after their match"
        case entries = "timeline entries"
    }

    var checked: [Check: Int] = [:]
    var excused: [Excuse: Int] = [:]

    var description: String {
        let checks = Check.allCases.map { "\(checked[$0] ?? 0) \($0.rawValue)" }
        let excuses = Excuse.allCases.map { "\(rate(of: $0)) by \($0.rawValue)" }
        return
            "Checked \(checks.joined(separator: ", ")). Excused in 1,000 screens: \(excuses.joined(separator: ", "))."
    }

    /// In 1,000 screens.
    func rate(of excuse: Excuse) -> Int { (excused[excuse] ?? 0) * 1_000 / max(1, checked[.screens] ?? 0) }

    mutating func add(_ other: Tally) {
        checked.merge(other.checked, uniquingKeysWith: +)
        excused.merge(other.excused, uniquingKeysWith: +)
    }
}

/// Fails the story for one phone's flaws, unless an excuse holds.
@MainActor final class Referee {
    enum End {
        case at(Int64)
        /// The server cannot know of the loss before that.
        case firstReport(after: Int64)
    }

    private(set) var tally = Tally()
    private let timeline: Timeline
    private let phone: Int
    /// Without a match, an excuse holds for all.
    private var grants: [(excuse: Excuse, match: Int?, end: End)] = []

    init(_ timeline: Timeline, phone: Int) { (self.timeline, self.phone) = (timeline, phone) }

    func count(_ check: Tally.Check) { tally.checked[check, default: 0] += 1 }

    func count(_ excuse: Excuse) { tally.excused[excuse, default: 0] += 1 }

    func grant(_ excuse: Excuse, for match: Int?, until end: End) { grants.append((excuse, match, end)) }

    func withdraw(_ excuses: Set<Excuse>, for match: Int? = nil) {
        grants.removeAll { excuses.contains($0.excuse) && $0.match == match ?? $0.match }
    }

    func noteSettled(reportedAt time: Int64) {
        grants.removeAll {
            switch $0.end {
            case .at(let end): end <= timeline.now
            case .firstReport(let earliest): earliest < time
            }
        }
    }

    func excuse(for flaw: Flaw, of match: Match) -> Excuse? {
        grants.first { grant in
            if case .at(let end) = grant.end, end <= timeline.now { return false }
            return grant.excuse.covers(flaw) && grant.match ?? match.number == match.number
        }?.excuse
    }

    /// `visible` is an excuse whose cause is on the screen.
    func report(_ flaw: Flaw, of match: Match, _ text: String, visible: Excuse? = nil) {
        guard let excuse = visible ?? excuse(for: flaw, of: match) else { return fail(text) }
        timeline.trace("phone \(phone) \(text), excused by \(excuse.rawValue)")
        count(excuse)
    }

    var isPresent = true

    func fail(_ text: String) { if isPresent { timeline.fail("phone \(phone) \(text)") } }
}
