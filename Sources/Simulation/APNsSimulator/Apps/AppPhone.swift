internal import CarillonAPI
internal import CarillonSimulatedAPNs
internal import CarillonSimulatedFCM
internal import Codes
internal import LiveActivity

/// A simulated phone with an app, and one user signed in.
struct AppPhone {
    enum Kit {
        case ios(IPhoneKit)
        case android(AndroidKit)
    }

    let app: String
    let user: String
    let deviceID: String
    let link: NodeLink
    /// An app without the kit makes no requests, and leaves its tokens to the backend.
    let hasKit: Bool
    private(set) var kit: Kit
    private(set) var topics: [String] = []
    private(set) var mutedTopics: [String] = []
    private(set) var isMuted: Bool = false
    private(set) var isSignedIn: Bool = true
    private(set) var isRemoved: Bool = false
    var outbox = AppOutbox()

    init(app: String, user: String, deviceID: String, link: NodeLink, kit: Kit, hasKit: Bool) {
        self.hasKit = hasKit
        self.app = app
        self.user = user
        self.deviceID = deviceID
        self.link = link
        self.kit = kit
    }

    func isOnline(_ world: SimulatedAPNs, _ fcm: SimulatedFCM) -> Bool {
        switch kit {
        case .ios(let iPhone): world.device(iPhone.device)?.isOnline == true
        case .android(let android): (try? fcm.installation(android.token))?.isOnline == true
        }
    }

    /// Lets the app notice what has changed on the phone.
    mutating func run(_ world: inout SimulatedAPNs, _ fcm: SimulatedFCM, isOpened: Bool = false, now: Int64) {
        switch kit {
        case .ios(var iPhone) where isSignedIn:
            if isOpened { world.unlock(device: iPhone.device, now: now) }
            if hasKit { iPhone.run(&world, &outbox, isOpened: isOpened, now: now) }
            kit = .ios(iPhone)
        case .ios(let iPhone):
            // The server starts cards for the former user until it learns of the sign-out.
            for index in world.device(iPhone.device)?.activities ?? [] {
                try? world.endActivity(index, by: .app, immediately: true, now: now)
            }
        case .android(var android):
            if isSignedIn { android.run(fcm, &outbox, isOpened: isOpened, now: now) }
            kit = .android(android)
        }
    }

    mutating func handle(
        _ response: NodeLink.Response, to request: AppRequest, _ world: inout SimulatedAPNs, now: Int64
    ) {
        outbox.finish(request, response, now: now)
        guard response.isAccepted, case .ios(var iPhone) = kit else { return }
        iPhone.handle(response.body, to: request, &world, now: now)
        kit = .ios(iPhone)
    }

    mutating func apply(
        _ change: AppCommand.Change, _ world: inout SimulatedAPNs, _ fcm: inout SimulatedFCM, now: Int64
    ) throws(Fault) {
        switch kit {
        case .ios(var iPhone):
            change.apply(to: &iPhone.behavior)
            kit = .ios(iPhone)
            do throws(PopulationFault) {
                try change.profile.apply(to: iPhone.device, in: &world, now: now)
                if let online = change.isOnline {
                    try world.setOnline(online, device: iPhone.device, nowMilliseconds: now)
                }
            } catch { throw fault(error, "phone") }
        case .android(let android):
            try change.checkForAndroid()
            guard let online = change.isOnline else { return }
            _ = try AndroidCommand.phone(online ? .online : .offline, token: android.token).run(in: &fcm, now: now)
        }
    }

    mutating func perform(
        _ action: AppCommand.Action, _ world: inout SimulatedAPNs, _ fcm: inout SimulatedFCM, now: Int64
    ) throws(Fault) {
        if case .signOut(removesPhone: true) = action { isRemoved = true }
        guard isSignedIn || isRemoved else {
            throw Fault(.simulatorCommand, "the user has signed out; add a phone", at: "phone")
        }
        guard hasKit || !action.needsKit else {
            throw Fault(.simulatorCommand, "needs the kit; have the backend make this call", at: "action")
        }
        if case .ios(var iPhone) = kit, !action.isSwipe {
            iPhone.wake(now: now)
            kit = .ios(iPhone)
        }
        switch action {
        case .open: run(&world, fcm, isOpened: true, now: now)
        case .request(let request): outbox.put(request)
        case .follow(let topic, let isFollowed):
            topics = topics.filter { $0 != topic } + (isFollowed ? [topic] : [])
            outbox.put(.topic(topic, isFollowed: isFollowed))
        case .mute(let topic, let isOn):
            if let topic {
                mutedTopics = mutedTopics.filter { $0 != topic } + (isOn ? [topic] : [])
            } else {
                isMuted = isOn
            }
            outbox.put(AppRequest.mute(topic, isMuted: isOn))
        case .signOut:
            isSignedIn = false
            topics = []
            outbox.removeAll()
            if hasKit { outbox.put(.signOut) }
        case .remove(let field, let value, let isSwipe):
            let cards: [AppReport.Card] = AppReport(world: world, fcm: fcm, now: now).cards(of: self)
            let chosen: [String] = cards.filter { (field == "card" ? $0.id : $0.activity) == value }.map(\.id)
            guard !chosen.isEmpty else { throw Fault(.simulatorUnknown, "the phone shows no such card", at: field) }
            for card in chosen { try remove(card, isSwipe: isSwipe, &world, &fcm, now: now) }
        }
    }

    private func remove(
        _ card: String, isSwipe: Bool, _ world: inout SimulatedAPNs, _ fcm: inout SimulatedFCM, now: Int64
    ) throws(Fault) {
        if case .android(let android) = kit {
            guard isSwipe else { throw Fault(.simulatorCommand, "only for iPhones", at: "action") }
            _ = try AndroidCommand.swipe(token: android.token, activity: card).run(in: &fcm, now: now)
        } else if let index = Int(card) {
            try? world.endActivity(index, by: isSwipe ? .user : .app, immediately: true, now: now)
        }
    }
}

extension AppCommand.Action {
    fileprivate var needsKit: Bool {
        switch self {
        case .follow, .request, .mute: true
        case .open, .remove, .signOut: false
        }
    }

    /// All other actions happen in the app.
    fileprivate var isSwipe: Bool { if case .remove(_, _, let isSwipe) = self { isSwipe } else { false } }
}
