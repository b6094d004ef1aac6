public import Foundation

/// Keeps a Carillon cluster informed about this phone's Live Activities. Create one, and keep it while the app runs.
@MainActor public final class Carillon {
    /// Receives failures of background work, including those that will be retried. By default they are logged.
    public var onError: @MainActor (any Error) -> Void = { _ in }
    /// The device's name on the server, generated once for each installation and phone.
    public var deviceID: String { store.state.device }

    private let phone: any Phone
    private let store: Store
    private let transport: Transport
    private let isDirect: Bool
    private let restoreCheck: RestoreCheck
    private let hold: BackgroundHold
    private let listTimer: SettlingTimer
    private let checkTimer: SettlingTimer
    /// Runs while the app's own card waits to take the place of a pushed one.
    private let takeoverTimer: SettlingTimer
    private var silence: Silence
    /// Whether old and refused reports are to be sent again with the next ones.
    private var repeatsOldReports: Bool = false
    /// The IDs of the cards whose checks were queued with the latest list.
    private var checkedWithList: Set<String> = []
    /// The start token that the server last accepted, or that the launch began with, by attributes type.
    private var knownStartTokens: [String: String]
    private var tracker: ActivityTracker?
    private var uploader: Uploader?
    private var owesLaterList: Bool = false
    private var hasLoggedMissingUser: Bool = false

    /// `isDirect` says that `transport` leads to the phone listener, and not to a relay.
    init(phone: any Phone, file: any StateFile, isDirect: Bool = false, transport: @escaping Transport) {
        self.phone = phone
        self.isDirect = isDirect
        self.transport = transport
        store = Store(file: file)
        restoreCheck = RestoreCheck(phone: phone, store: store)
        silence = Silence(launchingWith: store.state)
        knownStartTokens = store.state.startTokens
        hold = BackgroundHold(phone: phone)
        listTimer = SettlingTimer(phone: phone)
        checkTimer = SettlingTimer(phone: phone)
        takeoverTimer = SettlingTimer(phone: phone)
    }

    /// Registers the device for a user. Call it at every launch that has a session, or with `""` for a guest.
    ///
    /// Nothing is sent before the first call. A different user is signed out first, but a guest (`""`) keeps
    /// its cards and topics.
    public func signIn(user: String) {
        guard user != store.state.user else { return }
        refresh()
        store.state.signIn(user, phone.settings, now: phone.now)
        synchronize()
    }

    /// Ends all cards and removes the device and its topics from the server.
    ///
    /// Await it before you discard the user's session. It returns after one attempt; a failed one is retried later.
    public func signOut() async {
        tracker?.read()
        store.state.signOut(phone.settings, now: phone.now)
        synchronize()
        await finishWork()
    }

    /// Follows a topic, so that its starts reach this device.
    public func follow(_ topic: String) {
        store.state.choose(.topic(topic, isFollowed: true))
        synchronize()
    }

    /// Stops following a topic. Running cards stay.
    public func unfollow(_ topic: String) {
        store.state.choose(.topic(topic, isFollowed: false))
        synchronize()
    }

    /// Stops following a topic. With `endingCards`, the cards that it has started go, until it is followed again.
    public func unfollow(_ topic: String, endingCards: Bool) {
        store.state.choose(endingCards ? .endTopic(topic) : .topic(topic, isFollowed: false))
        synchronize()
    }

    /// Turns the alerts of one topic, or of the whole device, off or on. Cards keep updating.
    public func setMuted(_ isMuted: Bool, topic: String? = nil) {
        store.state.choose(.mute(topic, isMuted: isMuted))
        synchronize()
    }

    /// Asks for a new card of a running activity, also after the user has swiped one away.
    public func restart(_ name: String) {
        refresh()
        store.state.outbox.put(.restart(name))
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
        store.state.outbox.remove(subject: Report.restart(name).subject)
        store.state.cards.remove(as: .closed, now: phone.now) { $0.card.activity == name }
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
            transport: transport, isDirect: isDirect, phone: phone, store: store,
            refresh: { [weak self] in self?.refresh() },
            onResponse: { [weak self] in await self?.handle($1, to: $0) }, onError: report)
        let opened: @MainActor () -> Void = { [weak self] in
            self?.silence.noteOpened()
            self?.resume(isSpread: false)
        }
        phone.observe(foreground: opened, settings: opened)
        resume(isSpread: true)
    }

    /// Calls `request` to start a card, unless the phone has one for that name and instance that gets updates.
    func start(_ card: CarillonCard, type: String, request: () throws -> Void) throws {
        guard let tracker, tracker.tracks(type) else {
            throw CarillonError("Cannot start \(card.activity). Pass \(type) to `launch` first.")
        }
        defer { synchronize() }
        tracker.read()
        let running = store.state.cards.current.first { $0.status == .running && $0.card.activity == card.activity }
        guard let running, card.instance == nil || card.instance == running.card.instance else { return try request() }
        let count: Int = store.state.cards.entries.count { $0.status == .running && $0.card.activity == card.activity }
        guard running.isUnreachable, count == 1, !card.channel else { return }
        // If iOS refuses, as in the background, the pushed card stays, and the caller has what it asked for.
        do { try request() } catch { phone.log("\(card.activity) keeps a card without an update token: \(error)") }
    }

    func channelID(of name: String) async throws -> String {
        guard let user = store.state.user else {
            throw CarillonError("Cannot look up the channel \(name). Call `signIn` first.")
        }
        restoreCheck.run()
        guard restoreCheck.maySend else {
            throw CarillonError("Cannot look up the channel \(name) before the phone's first unlock.")
        }
        let path = "channels/\(name.pathSegment)?environment=\(phone.settings.environment.rawValue)"
        let request = CarillonRequest(method: "GET", path: path, body: nil, user: user, device: deviceID)
        let response: CarillonResponse
        do {
            response = try await transport(request)
        } catch let missing as DirectConnection.MissingToken {
            throw missing.cause
        }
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

    private func resume(isSpread: Bool) {
        repeatsOldReports = true
        listCardsSoon(isSpread: isSpread)
        synchronize()
    }

    /// Waits first, because iOS may list no activities right after a launch. A start launches the app on all its
    /// phones at once, so their lists are spread over a part of the background time.
    private func listCardsSoon(isSpread: Bool = true) {
        listTimer.schedule(spreadOver: isSpread ? 10 : 0) { [weak self] in
            guard let self else { return }
            logMissingUser()
            tracker?.read()
            if store.state.expectsToken(now: phone.now), combines || isSilent {
                listCardsSoon(isSpread: false)
            } else {
                tracker?.reconcile()
                silence.noteSettled()
                owesLaterList = false
                if !isSilent { queueList(withChecks: combines && store.state.checksMayJoinList(now: phone.now)) }
            }
            synchronize()
        }
    }

    private func queueList(withChecks: Bool) {
        queueChanges()
        store.state.outbox.put(store.state.cardList(now: phone.now))
        checkedWithList =
            withChecks ? store.state.queueJoiningChecks(in: phone.settings.environment, now: phone.now) : []
        silence.noteListed(store.state)
    }

    /// Queues the changes. A new card's update token takes the list along, which otherwise waits for its timer.
    private func queueNews() {
        // Before the 48-hour refresh is queued, which looks like a change of the device's owner.
        let mayCheck: Bool = store.state.checksMayJoinList(now: phone.now)
        queueChanges()
        guard combines, store.state.listMayJoinToken(now: phone.now) else { return }
        tracker?.reconcile()
        queueList(withChecks: mayCheck)
        hold.wait(for: store.state.awaited)
        if !owesLaterList { listTimer.cancel() }
    }

    private func logMissingUser() {
        guard store.state.user == nil, !hasLoggedMissingUser else { return }
        guard !store.state.isSignedOut || store.state.outbox.pending.contains(where: \.report.isChoice) else { return }
        hasLoggedMissingUser = true
        phone.log("Tokens and topics are waiting for `signIn`. Call it at every launch that has a session.")
    }

    private func handle(_ response: CarillonResponse, to report: Report) async {
        var hasLostStart: Bool = store.state.isSignedOut && store.state.cards.hasJustDisownedStart(now: phone.now)
        store.state.applyResponse(response, to: report, now: phone.now)
        if response.outcome == .refused { store.state.choices?.removeAll { $0 == report } }
        guard response.outcome == .accepted else { return }
        if let token = report.body.startToken, let type = report.body.attributesType {
            // Starts have gone to the old token until now.
            if knownStartTokens.updateValue(token, forKey: type) ?? token != token { hasLostStart = true }
        }
        // Only a list that comes well after a start shows that it is lost.
        if hasLostStart {
            owesLaterList = true
            listTimer.cancel()
            listCardsSoon(isSpread: false)
        }
        if let id = report.checkedID {
            let wasFull: Bool = store.state.cards.isFull
            await tracker?.follow(CardVerdict(response: response.body), for: id)
            // The card's successor waits for a list that shows room, and the background time may be nearly over.
            if wasFull, !store.state.cards.isFull { queueList(withChecks: false) }
        }
        guard report.body.cards?.isEmpty == false || report.body.endTopics != nil else { return }
        if report.body.endTopics != nil { checkedWithList = [] }
        checkTimer.schedule { [weak self] in
            guard let self else { return }
            store.state.queueChecks(in: phone.settings.environment, except: checkedWithList, now: phone.now)
            synchronize()
        }
    }

    private func synchronize() {
        refresh()
        guard restoreCheck.maySend else { return restoreCheck.retry { [weak self] in self?.synchronize() } }
        uploader?.begin()
    }

    private func refresh() {
        restoreCheck.run()
        tracker?.read()
        let isSilent: Bool = self.isSilent
        if isSilent { store.state.queueUpdateTokens(in: phone.settings.environment) } else { queueNews() }
        do { try store.save() } catch { Task { onError(error) } }
        tracker?.beginRemovals()
        // A silent phone must still find out what became of a card that iOS no longer lists, and whether a token comes.
        let isInDoubt: Bool = store.state.cards.hasMissing || store.state.expectsToken(now: phone.now)
        let needsList: Bool = isSilent ? isInDoubt : !store.state.outbox.contains(store.state.cardList(now: phone.now))
        if tracker != nil, needsList { listCardsSoon() }
        if tracker != nil, store.state.cards.mayPreferOwnCard {
            takeoverTimer.schedule { [weak self] in self?.synchronize() }
        }
        hold.wait(for: store.state.awaited)
    }

    private var combines: Bool { uploader?.combines == true }
    private var isSilent: Bool { silence.holds(store.state, phone.settings, now: phone.now) }

    private func queueChanges() {
        if repeatsOldReports { store.state.outbox.expire(now: phone.now, keepsSignOuts: store.state.user == nil) }
        repeatsOldReports = false
        store.state.queueChanges(phone.settings, now: phone.now, awaitsResponse: uploader?.awaitsResponse == true)
    }
}
