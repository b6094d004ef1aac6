public import Foundation

/// Keeps a Carillon cluster informed about this phone's Live Activities. Create one, and keep it while the app runs.
@MainActor public final class Carillon {
    /// Receives failures of background work, including those that will be retried. By default they are logged.
    public var onError: @MainActor (any Error) -> Void = { _ in }
    /// The device's name on the server, generated once for each installation.
    public var deviceID: String { store.state.device }

    /// How long iOS gets to deliver pending changes after a launch or a return to the foreground.
    private static let settlingTime: TimeInterval = 2
    private let phone: any Phone
    private let store: Store
    private let transport: Transport
    private let hold: BackgroundHold
    private var tracker: ActivityTracker?
    private var uploader: Uploader?

    init(phone: any Phone, file: URL, transport: @escaping Transport) {
        self.phone = phone
        self.transport = transport
        store = Store(file: file)
        hold = BackgroundHold(phone: phone)
    }

    /// Registers the device for a user, who is remembered across launches. Pass `""` if the app has no accounts.
    ///
    /// Nothing is sent before the first call. A different user is signed out first.
    public func signIn(user: String) {
        guard user != store.state.user else { return }
        refresh()
        if store.state.user != nil { store.state.signOut(now: phone.now) }
        (store.state.user, store.state.isSignedOut) = (user, false)
        synchronize()
    }

    /// Ends all cards and removes the device and its topics from the server.
    ///
    /// Await it before you discard the user's session. It returns after one attempt; a failed one is retried later.
    public func signOut() async {
        tracker?.read()
        store.state.signOut(now: phone.now)
        synchronize()
        await finishWork()
    }

    /// Follows a topic, so that its starts reach this device.
    public func follow(_ topic: String) {
        store.state.outbox.put(.topic(topic, isFollowed: true))
        synchronize()
    }

    /// Stops following a topic. Running cards stay.
    public func unfollow(_ topic: String) {
        store.state.outbox.put(.topic(topic, isFollowed: false))
        synchronize()
    }

    /// Registers the token for ordinary notifications, which events with `fallback` use.
    public func setNotificationToken(_ token: Data) {
        store.state.notificationToken = token.hexadecimal
        synchronize()
    }

    /// Removes the card of an activity or channel from this phone. That is reported as an end, not as a dismissal.
    public func end(_ name: String) async {
        tracker?.read()
        store.state.cards.remove(now: phone.now) { $0.card.activity == name }
        synchronize()
        await tracker?.finishRemovals()
    }

    func launch(sources: [any ActivitySource]) {
        guard tracker == nil else {
            return onError(CarillonError("`launch` was called again. Pass all attributes types to the first call."))
        }
        // In a task, so that the app's handler may call the kit.
        let report: @MainActor (any Error) -> Void = { [weak self] error in Task { self?.onError(error) } }
        let changed: @MainActor () -> Void = { [weak self] in self?.synchronize() }
        tracker = ActivityTracker(sources: sources, phone: phone, store: store, onChange: changed, onError: report)
        uploader = Uploader(
            transport: transport, phone: phone, store: store, refresh: { [weak self] in self?.refresh() },
            onError: report)
        phone.observe(foreground: { [weak self] in self?.resume() }, settings: changed)
        tracker?.reconcile()
        resume()
    }

    /// Calls `request` to start a card, unless the phone already shows one for that name and instance.
    func start(_ card: CarillonCard, type: String, request: () throws -> Void) throws {
        guard let tracker, tracker.tracks(type) else {
            throw CarillonError("Cannot start \(card.activity). Pass \(type) to `launch` first.")
        }
        defer { synchronize() }
        tracker.read()
        let running = store.state.cards.current.first { $0.status == .running && $0.card.activity == card.activity }
        if let running, card.instance == nil || card.instance == running.card.instance { return }
        try request()
        store.state.queueCardList()
    }

    func channelID(of name: String) async throws -> String {
        guard let user = store.state.user else {
            throw CarillonError("Cannot look up the channel \(name). Call `signIn` first.")
        }
        let path = "channels/\(name.pathSegment)?environment=\(phone.settings.environment.rawValue)"
        let request = CarillonRequest(method: "GET", path: path, body: nil, user: user, device: deviceID)
        let response = try await transport(request)
        try response.check(request)
        guard user == store.state.user else { throw CancellationError() }
        guard let id = response.field("channel_id"), !id.isEmpty else {
            throw CarillonError("The channel \(name) has no ID yet. Try again once APNs has created it.")
        }
        return id
    }

    /// Waits for the requests and removals that are under way.
    func finishWork() async {
        await uploader?.finish()
        await tracker?.finishRemovals()
    }

    private func resume() {
        store.state.outbox.expire(now: phone.now)
        store.state.queueCardList()
        synchronize()
        let endTask = phone.beginBackgroundTask()
        phone.after(Self.settlingTime) { [weak self] in
            self?.tracker?.reconcile()
            self?.synchronize()
            endTask()
        }
    }

    private func synchronize() {
        refresh()
        uploader?.begin()
    }

    private func refresh() {
        tracker?.read()
        store.state.queueChanges(phone.settings, now: phone.now)
        do { try store.save() } catch { Task { onError(error) } }
        tracker?.beginRemovals()
        hold.wait(for: store.state.awaited)
    }
}
