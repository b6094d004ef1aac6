/// A story as text, which a failure prints and `CARILLON_STORY` takes. The first line has the phones and traits. A step
/// comes a minute after the one before, unless it says otherwise:
///
///     iOS 18, Android, split at 1, phones are idle
///     phone 0 signs in as alice
///     after 2 s, a1 starts for user alice
extension Story: CustomStringConvertible {
    struct Unreadable: Error, CustomStringConvertible {
        let text: Substring

        var description: String { "The story cannot be read at '\(text)'. Story+Text.swift has the phrases." }
    }

    var description: String {
        let head =
            phones.map { $0 == Self.android ? "Android" : "iOS \($0)" }
            + (splitThreshold.map { ["split at \($0)"] } ?? [])
            + Trait.allCases.filter(traits.contains).map(\.rawValue) + ["delays \(seed)"]
        let lines = steps.map { ($0.pause == Time.minute ? "" : "after \(Time.text($0.pause)), ") + $0.action.text }
        return ([head.joined(separator: ", ")] + lines).joined(separator: "\n")
    }

    init(text: String) throws {
        let lines = text.split { $0.isNewline || $0 == ";" }.map { $0.drop(while: \.isWhitespace) }.filter {
            !$0.isEmpty
        }
        self.init()
        for part in (lines.first ?? "").split(separator: ", ") { try readHead(part) }
        for line in lines.dropFirst() {
            let parts = line.split(separator: ", ", maxSplits: 1)
            let pause = parts.count == 2 ? Time.parse(parts[0].trimmingPrefix("after ")) : Time.minute
            guard let pause, let action = parts.last.flatMap(Action.init) else { throw Unreadable(text: line) }
            if case .phone(let index, _) = action, !phones.indices.contains(index) { throw Unreadable(text: line) }
            steps.append(Step(pause: pause, action: action))
        }
    }

    private mutating func readHead(_ part: Substring) throws {
        if let trait = Trait(rawValue: String(part)) {
            traits.insert(trait)
        } else if let version = part == "Android" ? Self.android : Int(part.trimmingPrefix("iOS ")) {
            phones.append(version)
        } else if let threshold = Int(part.trimmingPrefix("split at ")) {
            splitThreshold = threshold
        } else if let number = UInt64(part.trimmingPrefix("delays ")) {
            seed = number
        } else {
            throw Unreadable(text: part)
        }
    }
}

extension Action {
    var text: String {
        switch self {
        case .phone(let index, let action): "phone \(index) \(action.text)"
        case .backend(let name, let action): "\(name) \(action.text)"
        case .erase(let user): "\(user) is erased"
        case .crash: "a node crashes"
        case .handOff: "a node hands off"
        case .wait: "nothing happens"
        }
    }

    /// Tries every action that the line's words and numbers can make, so that each phrase is written only once.
    fileprivate init?(_ line: Substring) {
        let words = line.split(separator: " ").map(String.init)
        guard words.count > 1 else { return nil }
        var candidates: [Action] = [.erase(user: words[0]), .crash, .handOff, .wait]
        for word in words + [""] {
            for number in words.compactMap({ Int64($0) }) + [0] {
                for flag in [false, true] {
                    candidates +=
                        Int(words[1]).map { index in PhoneAction.all(word, number, flag).map { .phone(index, $0) } }
                        ?? BackendAction.all(word, number, flag).map { .backend(words[0], $0) }
                }
            }
        }
        guard let action = candidates.first(where: { $0.text == line }) else { return nil }
        self = action
    }
}

extension PhoneAction {
    fileprivate var text: String {
        switch self {
        case .goOffline(let minutes, let opens): "goes offline for \(minutes) min" + Self.opening(opens)
        case .open: "opens the app"
        case .terminate: "terminates the app"
        case .follow(let topic): "follows \(topic)"
        case .unfollow(let topic, let endsCards): "unfollows \(topic)" + (endsCards ? " and ends its cards" : "")
        case .mute(let topic, let isMuted): "\(isMuted ? "mutes" : "unmutes") \(topic ?? "everything")"
        case .swipe(let name): "swipes \(name) away"
        case .restart(let name): "restarts \(name)"
        case .switchActivities(let isOn, let opens):
            "turns Live Activities \(isOn ? "on" : "off")" + Self.opening(opens)
        case .allow: "taps Allow"
        case .rotateStartToken: "gets a new start token"
        case .rotateUpdateTokens: "gets new update tokens"
        case .reinstall(let user, let keepsTokens):
            "reinstalls the app as \(user.isEmpty ? "a guest" : user)" + (keepsTokens ? " with the same tokens" : "")
        case .updateApp(let losesCards): "installs a new build" + (losesCards ? " and loses its cards" : "")
        case .signOut: "signs out"
        case .signIn(let user): "signs in as \(user.isEmpty ? "a guest" : user)"
        case .signInByBackend(let user): "is given to \(user) by the backend"
        case .signOutByBackend: "is signed out by the backend"
        }
    }

    private static func opening(_ opens: Bool) -> String { opens ? " and then opens the app" : "" }

    fileprivate static func all(_ word: String, _ number: Int64, _ flag: Bool) -> [PhoneAction] {
        [
            .goOffline(minutes: number, opensAfterwards: flag), .open, .terminate, .follow(word),
            .unfollow(word, endingCards: flag), .mute(topic: nil, flag), .mute(topic: word, flag), .swipe(word),
            .restart(word), .switchActivities(on: true, opensAfterwards: flag),
            .switchActivities(on: false, opensAfterwards: flag), .allow, .rotateStartToken, .rotateUpdateTokens,
            .reinstall(user: word, keepsTokens: flag), .signOut, .signIn(word), .signInByBackend(word),
            .signOutByBackend, .updateApp(losesCards: flag),
        ]
    }
}

extension BackendAction {
    fileprivate var text: String {
        switch self {
        case .start(let audience, let minutes, let fallback):
            "starts for \(audience.field) \(audience.name)" + (minutes > 0 ? " in \(minutes) min" : "")
                + (fallback ? " with fallback" : "")
        case .move(let minutes): "is moved to start in \(minutes) min"
        case .cancel: "is cancelled"
        case .replace(let audience, let plan):
            "starts anew for \(audience.field) \(audience.name)" + (plan.map { " with \($0.text)" } ?? "")
        case .update(let alerting): "updates" + alerting.text
        case .plan(let plan): "plans \(plan?.text ?? "nothing")"
        case .replan: "publishes its plan again"
        case .retry: "retries its previous run"
        case .updateHourly(let hours): "updates hourly for \(hours) h"
        case .end(let alerting): "ends" + alerting.text
        case .endCard(let user): "is ended for \(user)"
        case .restartCard(let user): "is restarted for \(user)"
        }
    }

    fileprivate static func all(_ word: String, _ number: Int64, _ flag: Bool) -> [BackendAction] {
        let starts = [Audience.topic(word), .user(word)].map { start($0, inMinutes: number, fallback: flag) }
        let others: [BackendAction] = [
            .move(toMinutes: number), .cancel, .updateHourly(hours: number), .endCard(user: word),
            .restartCard(user: word), .replan, .retry,
        ]
        let plans: [Plan?] = [nil] + Plan.Style.allCases.map { Plan(style: $0, minutes: number, ends: flag) }
        let planned: [BackendAction] = plans.flatMap {
            [plan($0), replace(.topic(word), $0), replace(.user(word), $0)]
        }
        return starts + others + planned + Alerting.allCases.flatMap { [update($0), end($0)] }
    }
}

extension Alerting {
    fileprivate var text: String {
        switch self {
        case .quiet: ""
        case .alert: " with an alert"
        case .alertWithFallback: " with an alert and fallback"
        }
    }
}

extension Audience {
    var field: String { isTopic ? "topic" : "user" }

    var name: String {
        switch self {
        case .topic(let name), .user(let name): name
        }
    }
}
