/// A day or two in the lives of some phones and their backend. Times are in milliseconds.
struct Story: Equatable {
    struct Step: Equatable {
        /// The time since the step before.
        var pause: Int64
        var action: Action
    }

    /// What differs between deployments, and behavior of APNs and iOS on which reports disagree.
    enum Trait: String, CaseIterable {
        /// Otherwise APNs accepts a push for a card that has gone, and delivers nothing.
        case refusesDeadTokens = "APNs refuses dead tokens"
        /// A stored broadcast takes the place of an offline phone's one stored push.
        case broadcastsDisplace = "broadcasts displace stored pushes"
        case slowPushes = "every push takes 3 s"
        /// Of priority-5 pushes that come together, only the last applies.
        case idlePhones = "phones are idle"
        /// No priority-5 push applies.
        case lockedPhones = "phones are locked"
        case noRepeats = "repeat_priority_5 is off"
        /// The phones have a small budget for priority 10.
        case infrequentUpdates = "frequent updates are off"
        /// The nodes learn neither that setting nor the phones' lists of cards.
        case bareReports = "phones report only tokens"
        case channelStartsDoNotWake = "channel starts do not wake the app"
        case shortDeviceIDs = "device IDs are short"
        /// The backend passes `stale_after_s=0`, so quiet activities are renewed too.
        case neverStale = "nothing turns stale"
        case threeNodes = "three nodes"
        /// It calls `put` and `end`.
        case polling = "the backend polls"
        /// Without it, a polling backend schedules no starts.
        case startTimes = "calls have start_at_ms"
        case notificationKeys = "calls have notification"
        case minIntervals = "calls have min_interval_s"
        case namedChannels = "calls have channel"
    }

    /// Stands in `phones` for an Android phone.
    static let android = 0

    /// Decides the delays of the network, and is the same in a shrunk story.
    var seed: UInt64 = 1
    /// The major iOS version of each phone.
    var phones: [Int] = []
    var traits: Set<Trait> = []
    /// The number of devices from which an activity is split into partitions; nil for the usual one.
    var splitThreshold: Int?
    var steps: [Step] = []

    var nodeCount: Int { traits.contains(.threeNodes) ? 3 : 1 }

    func deviceID(ofPhone index: Int, installation: Int) -> String {
        traits.contains(.shortDeviceIDs)
            ? "ph\(index)i\(installation)." : "phone-\(index)-installation-\(installation)."
    }
}

enum Audience: Hashable {
    case topic(String)
    case user(String)

    var isTopic: Bool { if case .topic = self { true } else { false } }
}

/// An action that makes no sense at its time is skipped, so that any step can be taken out of a story.
enum Action: Equatable {
    case phone(Int, PhoneAction)
    case backend(String, BackendAction)
    /// The user's phones lose the app, and the backend erases the user.
    case erase(user: String)
    case crash
    case handOff
    case wait
}

enum PhoneAction: Equatable {
    case goOffline(minutes: Int64, opensAfterwards: Bool)
    case open
    /// iOS ends the app's process.
    case terminate
    case follow(String)
    case unfollow(String, endingCards: Bool)
    case mute(topic: String?, Bool)
    case swipe(String)
    case restart(String)
    case switchActivities(on: Bool, opensAfterwards: Bool)
    case allow
    case rotateStartToken
    case rotateUpdateTokens
    case reinstall(user: String, keepsTokens: Bool)
    /// Installs a new build, and opens it.
    case updateApp(losesCards: Bool)
    case signOut
    /// An empty name continues as a guest.
    case signIn(String)
    /// The backend signs a guest in, or merges an account into another. The app learns of it at its next launch.
    case signInByBackend(String)
    case signOutByBackend
}

enum BackendAction: Equatable {
    /// Adds to the audience if the activity is running.
    case start(Audience, inMinutes: Int64, fallback: Bool)
    case move(toMinutes: Int64)
    case cancel
    /// Starts a new run, whatever has become of the one before.
    case replace(Audience, Plan?)
    case update(Alerting)
    /// An update with a timeline, which is empty without a plan.
    case plan(Plan?)
    /// An update with an alert and the whole timeline, past entries included.
    case replan
    /// Sends the previous run's start and last event again.
    case retry
    case updateHourly(hours: Int64)
    case end(Alerting)
    case endCard(user: String)
    case restartCard(user: String)
}

enum Alerting: CaseIterable { case quiet, alert, alertWithFallback }

enum Time {
    static let second: Int64 = 1_000
    static let minute: Int64 = 60_000
    static let hour: Int64 = 3_600_000

    static func text(_ time: Int64) -> String {
        let parts = [(time / hour, "h"), (time / minute % 60, "min"), (time / second % 60, "s"), (time % second, "ms")]
        return time == 0 ? "0 s" : parts.filter { $0.0 != 0 }.map { "\($0.0) \($0.1)" }.joined(separator: " ")
    }

    static func parse(_ text: Substring) -> Int64? {
        let (words, units) = (text.split(separator: " "), ["h": hour, "min": minute, "s": second, "ms": 1])
        var time: Int64 = 0
        for index in stride(from: 0, to: words.count, by: 2) {
            guard let count = Int64(words[index]), index + 1 < words.count, let unit = units[String(words[index + 1])]
            else { return nil }
            time += count * unit
        }
        return time
    }
}
