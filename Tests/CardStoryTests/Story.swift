/// A day or two in the lives of some phones and their backend. Times are in milliseconds.
struct Story: CustomStringConvertible {
    struct Step {
        /// The time since the step before.
        var pause: Int64
        var action: Action
    }

    /// Decides the delays of the network, and is the same in a shrunk story.
    var seed: UInt64
    /// Stands in `phones` for an Android phone.
    static let android = 0

    /// The major iOS version of each phone.
    var phones: [Int]
    /// Whether APNs refuses the token of a card that has gone, or accepts it and delivers nothing.
    var refusesDeadTokens: Bool
    /// Whether a stored broadcast takes the place of an offline phone's one stored push.
    var broadcastsDisplace: Bool
    var steps: [Step]
    /// The number of devices from which an activity is split into partitions; nil for the usual one.
    var splitThreshold: Int?

    var description: String {
        let lines = steps.map { "  after \(Time.text($0.pause)): \($0.action)" }
        let head =
            "seed \(seed), iOS \(phones), refusesDeadTokens \(refusesDeadTokens), "
            + "broadcastsDisplace \(broadcastsDisplace), splitThreshold \(splitThreshold ?? 0)"
        return ([head] + lines).joined(separator: "\n")
    }
}

enum Audience: Hashable, CustomStringConvertible {
    case topic(String)
    case user(String)

    var description: String {
        switch self {
        case .topic(let name): "topic=\(name)"
        case .user(let name): "user=\(name)"
        }
    }
}

/// An action that makes no sense at its time is skipped, so that any step can be taken out of a story.
enum Action: CustomStringConvertible {
    case phone(Int, PhoneAction)
    case backend(String, BackendAction)
    case crash
    case handOff

    var description: String {
        switch self {
        case .phone(let index, let action): "phone \(index) \(action)"
        case .backend(let name, let action): "\(name) \(action)".replacing("CardStoryTests.", with: "")
        case .crash: "the owner crashes"
        case .handOff: "the owner hands off"
        }
    }
}

enum PhoneAction {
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
    case signOut
    /// An empty name continues as a guest.
    case signIn(String)
}

enum BackendAction {
    /// Adds to the audience if the activity is running.
    case start(Audience, inMinutes: Int64, fallback: Bool)
    case move(toMinutes: Int64)
    case cancel
    case update(Alerting)
    case updateHourly(hours: Int64)
    case end(Alerting)
    case endCard(user: String)
    case restartCard(user: String)
}

enum Alerting { case quiet, alert, alertWithFallback }

enum Time {
    static let second: Int64 = 1_000
    static let minute: Int64 = 60_000
    static let hour: Int64 = 3_600_000

    static func text(_ time: Int64) -> String {
        let parts = [(time / hour, "h"), (time / minute % 60, "min"), (time / second % 60, "s"), (time % second, "ms")]
        return time == 0 ? "0 s" : parts.filter { $0.0 != 0 }.map { "\($0.0) \($0.1)" }.joined(separator: " ")
    }
}
