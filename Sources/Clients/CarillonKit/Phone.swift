import Foundation

/// What the kit needs from the operating system, apart from activities.
@MainActor protocol Phone: AnyObject {
    var settings: PhoneSettings { get }
    var now: Date { get }
    /// Differs between phones, also after a restore. Nil before the first unlock.
    var identifier: String? { get }
    /// Changes with each update of the app.
    var appBuild: String? { get }
    func log(_ message: String)
    func random(in range: ClosedRange<Double>) -> Double
    func observe(foreground: @escaping @MainActor () -> Void, settings: @escaping @MainActor () -> Void)
    func after(_ seconds: TimeInterval, _ action: @escaping @MainActor () -> Void)
    /// Delays the app's suspension until the result is called.
    func beginBackgroundTask() -> @MainActor () -> Void
}

extension Phone {
    var identifier: String? { nil }
    var appBuild: String? { nil }

    func log(_ message: String) {}

    func random(in range: ClosedRange<Double>) -> Double { .random(in: range) }
}

/// ActivityKit for one attributes type. The streams may skip values that the properties have, and the reverse.
@MainActor protocol ActivitySource: AnyObject {
    var attributesType: String { get }
    var activities: [ActivitySnapshot] { get }
    var startToken: String? { get }
    func observe(newActivity: @escaping @MainActor () -> Void, startToken: @escaping @MainActor (String) -> Void)
    func observe(activity id: String, _ handler: @escaping @MainActor (ActivityChange) -> Void)
    /// Ends an activity with immediate dismissal. That includes an observed one that has ended and left `activities`.
    func remove(activity id: String) async
    /// Updates or ends an activity without an alert. iOS ignores content that is older than the card's.
    func show(_ content: CardContent, in id: String) async
}

struct PhoneSettings {
    let osVersion: String
    let language: String?
    let environment: PushEnvironment
    let activitiesEnabled: Bool
    let frequentUpdates: Bool
}

struct ActivitySnapshot {
    enum State { case running, ended, dismissed }

    let id: String
    let card: CarillonCard?
    let state: State
    let token: String?
}

enum ActivityChange {
    case token(String)
    case state(ActivitySnapshot.State)
}

extension Data {
    var hexadecimal: String { map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined() }
}
