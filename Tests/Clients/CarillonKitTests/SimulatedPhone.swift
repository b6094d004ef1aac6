import Foundation
import Testing

@testable import CarillonKit

/// A device of the APNs simulator as an app sees it. Streams yield only in `poll`, and timers fire only in `advance`.
@MainActor final class SimulatedPhone: Phone, ActivitySource {
    /// What is lost when the app is terminated.
    struct AppProcess {
        var foreground, settings, newActivity: (@MainActor () -> Void)?
        var startToken: (@MainActor (String) -> Void)?
        var observers: [String: @MainActor (ActivityChange) -> Void] = [:]
        var timers: [(due: Date, action: @MainActor () -> Void)] = []
        var backgroundTasks: Set<UUID> = []
    }

    let attributesType: String
    var process = AppProcess()
    var startToken: String?
    /// Makes `pushToken` nil, as it is before iOS has issued one.
    var withholdsTokens: Bool = false
    /// Until the user taps Allow, only the cards that the app starts get a token.
    var isAllowed: Bool = true
    var appBuild: String?
    /// Makes the list of activities empty, as it can be right after a launch.
    var withholdsActivities: Bool = false
    /// Takes ended cards out of the list of activities, although they are still on the screen.
    var withholdsEnded: Bool = false
    var identifier: String? = UUID().uuidString
    private(set) var logged: [String] = []
    /// What the kit has passed to `show`. The simulator has no local updates.
    private(set) var shown: [CardContent] = []
    private(set) var now = Date()
    private let bundle: String
    private let ios: Int
    private let index: Int
    private var device = JSON(value: nil)
    private var snapshots: [ActivitySnapshot] = []

    init(app: String, ios: Int, attributesType: String = "MatchAttributes") throws {
        (bundle, self.ios, self.attributesType) = ("com.example.\(app)", ios, attributesType)
        let fields: [String: Any] = ["count": 1, "app": bundle, "ios": ios]
        index = try #require(Backend.run("simulator", "add-devices", fields).first.int)
        startToken = try issueStartToken()
    }

    var activities: [ActivitySnapshot] {
        withholdsActivities ? [] : snapshots.filter { $0.state == .running || $0.state == .ended && !withholdsEnded }
    }

    /// The cards on the screen, as the simulator describes them.
    var screen: [JSON] { device.activities.array.filter { $0.status.string != "dismissed" } }
    /// The score on each card on the screen.
    var scores: [Int] { screen.compactMap(\.state.score.int) }

    var settings: PhoneSettings {
        PhoneSettings(
            osVersion: "\(ios).2.1", language: "zh-Hans-CN", environment: .sandbox,
            activitiesEnabled: device.activities_enabled.bool ?? true,
            frequentUpdates: device.frequent_updates.bool ?? true)
    }

    func observe(foreground: @escaping @MainActor () -> Void, settings: @escaping @MainActor () -> Void) {
        process.foreground = foreground
        process.settings = settings
    }

    func observe(newActivity: @escaping @MainActor () -> Void, startToken: @escaping @MainActor (String) -> Void) {
        process.newActivity = newActivity
        process.startToken = startToken
    }

    func observe(activity id: String, _ handler: @escaping @MainActor (ActivityChange) -> Void) {
        #expect(process.observers[id] == nil, "an activity is observed twice")
        process.observers[id] = handler
    }

    func after(_ seconds: TimeInterval, _ action: @escaping @MainActor () -> Void) {
        process.timers.append((now + seconds, action))
    }

    func beginBackgroundTask() -> @MainActor () -> Void {
        let id = UUID()
        process.backgroundTasks.insert(id)
        return { self.process.backgroundTasks.remove(id) }
    }

    func remove(activity id: String) async {
        do { try act("end-activity", on: id, ["immediately": true]) } catch { Issue.record(error) }
    }

    func show(_ content: CardContent, in id: String) async { shown.append(content) }

    func log(_ message: String) { logged.append(message) }

    func random(in range: ClosedRange<Double>) -> Double { range.lowerBound }

    func advance(_ seconds: TimeInterval) {
        now += seconds
        let due = process.timers.filter { $0.due <= now }
        process.timers = process.timers.filter { $0.due > now }
        for timer in due { timer.action() }
    }

    /// Reads the device and yields what has changed.
    func poll() throws {
        let before = snapshots
        device = try control("device")
        snapshots = try device.activities.array.map(snapshot)
        for activity in snapshots {
            let old = before.first { $0.id == activity.id }
            if let observer = process.observers[activity.id] {
                if activity.state != old?.state { observer(.state(activity.state)) }
                if let token = activity.token, token != old?.token { observer(.token(token)) }
            }
        }
        if snapshots.count > before.count { process.newActivity?() }
    }

    /// APNs still accepts the previous token, but it starts nothing.
    func issueStartToken() throws -> String {
        try control("start-token", ["app": bundle, "attributes_type": attributesType]).token.string ?? ""
    }

    func request(_ card: CarillonCard, channel: String? = nil) throws {
        let attributes = try JSONSerialization.jsonObject(with: JSONEncoder().encode(["carillon": card]))
        var fields: [String: Any] = [
            "app": bundle, "attributes_type": attributesType, "attributes": attributes, "state": ["score": 0],
        ]
        if let channel { fields["channel"] = channel }
        try control("start-activity", fields)
        try poll()
    }

    /// Sends a simulator command about a card, by default the oldest on the screen.
    @discardableResult
    func act(_ command: String, on id: String? = nil, _ fields: [String: Any] = [:]) throws -> JSON {
        let activity = Int(id ?? activities.first?.id ?? "") ?? -1
        let response = try Backend.run("simulator", command, fields.merging(["activity": activity]) { $1 })
        try poll()
        return response
    }

    @discardableResult
    func control(_ command: String, _ fields: [String: Any] = [:]) throws -> JSON {
        try Backend.run("simulator", command, fields.merging(["device": index]) { $1 })
    }

    private func snapshot(_ activity: JSON) throws -> ActivitySnapshot {
        var card = try activity.attributes.carillon.value.map {
            try JSONDecoder().decode(CarillonCard.self, from: JSONSerialization.data(withJSONObject: $0))
        }
        if bundle == "com.example.plugin" { card = activity.attributes.url.string?.carillonCard }
        let states: [String?: ActivitySnapshot.State] = ["ended": .ended, "dismissed": .dismissed]
        return ActivitySnapshot(
            id: "\(activity.activity.int ?? -1)", card: card, state: states[activity.status.string] ?? .running,
            token: withholdsTokens || !isAllowed && card?.generation != 0 ? nil : activity.token.string)
    }
}
