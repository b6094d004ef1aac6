import Foundation

@testable import CarillonKit

/// The kit's state as the app's container keeps it. It goes through JSON at each launch.
@MainActor final class AppContainer {
    var state: Store.State
    var build = 1

    init(device: String) { state = Store.State(device: device) }
}

/// One launch of an app with the real kit. While iOS has suspended it, its timers, streams and responses wait.
@MainActor final class AppProcess: Phone, ActivitySource, StateFile {
    typealias Reply = @MainActor (Result<CarillonResponse, any Error>) -> Void

    /// How long an app runs in the background, without and with a background task.
    private static let backgroundTimes = (3 * Time.second, 30 * Time.second)

    let attributesType = "StoryAttributes"
    private(set) var kit: Carillon?
    private let timeline: Timeline
    private let handset: Handset
    private let container: AppContainer
    private var inBackgroundSince: Int64 = 0
    private var taskCount = 0
    /// Whether the latest request got no response.
    private var hasLostRequest = false
    private var suspended: [@MainActor () -> Void] = []
    private var onForeground, onSettings, onNewActivity: (@MainActor () -> Void)?
    private var onStartToken: (@MainActor (String) -> Void)?
    private var observers: [String: @MainActor (ActivityChange) -> Void] = [:]
    private var request: CheckedContinuation<CarillonResponse, any Error>?

    init(
        _ timeline: Timeline, _ handset: Handset, _ container: AppContainer,
        send: @escaping @MainActor (CarillonRequest, @escaping Reply) -> Void
    ) {
        (self.timeline, self.handset, self.container) = (timeline, handset, container)
        kit = Carillon(phone: self, file: self, isDirect: true) { [self] request in
            guard kit != nil else { throw CancellationError() }
            defer { (timeline.resumingCount, timeline.isKitBusy) = (timeline.resumingCount - 1, true) }
            return try await withCheckedThrowingContinuation { continuation in
                self.request = continuation
                send(request) { [self] result in perform { [self] in resume(with: result) } }
            }
        }
    }

    func terminate() {
        (kit, suspended, observers) = (nil, [], [:])
        (onForeground, onSettings, onNewActivity, onStartToken) = (nil, nil, nil, nil)
        resume(with: .failure(CancellationError()))
    }

    private func resume(with result: Result<CarillonResponse, any Error>) {
        guard let continuation = request.take() else { return }
        hasLostRequest = (try? result.get()) == nil
        timeline.resumingCount += 1
        continuation.resume(with: result)
    }

    // MARK: Running and being suspended

    /// Whether opening the app changes nothing, because it is open already and waits to retry a report.
    var backsOffInForeground: Bool { timeline.now < inBackgroundSince && hasLostRequest }

    var isAwake: Bool {
        timeline.now < inBackgroundSince + (taskCount > 0 ? Self.backgroundTimes.1 : Self.backgroundTimes.0)
    }

    /// Whether iOS suspends the app before the check that follows a list by two seconds.
    var isOutOfTimeForCheck: Bool { timeline.now + 3 * Time.second > inBackgroundSince + Self.backgroundTimes.1 }

    func wake(foregroundTime: Int64 = 0) {
        let wasInForeground = timeline.now < inBackgroundSince
        inBackgroundSince = max(inBackgroundSince, timeline.now + foregroundTime)
        timeline.isKitBusy = true
        while !suspended.isEmpty { suspended.removeFirst()() }
        if foregroundTime > 0, !wasInForeground { onForeground?() }
    }

    func receive(_ event: Handset.Event) {
        switch event {
        case .card(let card, let change): yield { [self] in observers[card.id]?(change) }
        case .started: yield { [self] in onNewActivity?() }
        case .newToken: yield { [self] in onStartToken?(handset.startToken) }
        case .alert, .droppedStart: break
        }
    }

    func hearSettings() { yield { [self] in onSettings?() } }

    /// Streams deliver a moment after the properties have changed.
    private func yield(_ action: @escaping @MainActor () -> Void) { timeline.after(5) { [self] in perform(action) } }

    private func perform(_ action: @escaping @MainActor () -> Void) {
        guard kit != nil else { return }
        guard isAwake else { return suspended.append(action) }
        timeline.isKitBusy = true
        action()
    }

    // MARK: Phone

    var identifier: String? { "phone\(handset.index)" }
    var appBuild: String? { "\(container.build)" }

    var now: Date {
        timeline.isKitBusy = true
        return Date(timeIntervalSince1970: Double(timeline.now) / 1_000)
    }

    var settings: PhoneSettings {
        PhoneSettings(
            osVersion: "\(handset.version).4.0", language: "en", environment: .production,
            activitiesEnabled: handset.isEnabled, frequentUpdates: handset.hasFrequentUpdates)
    }

    func random(in range: ClosedRange<Double>) -> Double {
        range.lowerBound + (range.upperBound - range.lowerBound) * Double(timeline.draw(0...100)) / 100
    }

    func observe(foreground: @escaping @MainActor () -> Void, settings: @escaping @MainActor () -> Void) {
        (onForeground, onSettings) = (foreground, settings)
        // An app that its user launches becomes active a moment later.
        if timeline.now < inBackgroundSince { yield(foreground) }
    }

    func after(_ seconds: TimeInterval, _ action: @escaping @MainActor () -> Void) {
        timeline.after(Int64(seconds * 1_000)) { [self] in perform(action) }
    }

    func beginBackgroundTask() -> @MainActor () -> Void {
        taskCount += 1
        return { [self] in taskCount -= 1 }
    }

    // MARK: ActivitySource

    var startToken: String? { handset.startToken }

    var activities: [ActivitySnapshot] {
        for card in handset.cards where card.seenAt == nil && kit != nil { card.seenAt = timeline.now }
        return handset.cards.map { ActivitySnapshot(id: $0.id, card: $0.label, state: $0.state, token: $0.token) }
    }

    func observe(newActivity: @escaping @MainActor () -> Void, startToken: @escaping @MainActor (String) -> Void) {
        (onNewActivity, onStartToken) = (newActivity, startToken)
    }

    func observe(activity id: String, _ handler: @escaping @MainActor (ActivityChange) -> Void) {
        observers[id] = handler
    }

    func remove(activity id: String) async {
        timeline.isKitBusy = true
        if let card = card(id) { handset.remove(card) }
    }

    func show(_ content: CardContent, in id: String) async {
        guard let card = card(id) else { return }
        let state = content.state.flatMap { try? JSONDecoder().decode(Push.Content.State.self, from: $0) }
        handset.change(
            card, to: state?.number, timestamp: content.timestamp.timeIntervalSince1970, isEnd: content.isEnd,
            dismissalDate: content.dismissalDate?.timeIntervalSince1970)
    }

    private func card(_ id: String) -> Handset.Card? { kit == nil ? nil : handset.cards.first { $0.id == id } }

    // MARK: StateFile

    func read() throws -> Store.State? {
        try JSONDecoder().decode(Store.State.self, from: JSONEncoder().encode(container.state))
    }

    func write(_ state: Store.State) throws { if kit != nil { container.state = state } }
}
