import Codes
import LiveActivity
import Wire

/// Checks what a session may ask for. Requests that other nodes forward are checked in Gateway+Forwarding.swift.
extension Gateway {
    /// Whether a session may use an activity or channel name of an app.
    func mayUse(_ name: ArraySlice<UInt8>, of app: UInt16, _ session: Session) -> Bool {
        settings.access.allows(
            user: session.user, role: session.role, app: settings.apps[Int(app)], name: name)
    }

    /// The apps that a session may use, in the form of the status document.
    func apps(of session: Session) -> [UInt8] {
        let names: [String] = settings.apps.filter {
            settings.access.covers(user: session.user, role: session.role, app: $0)
        }
        let document: JSONValue = ["apps": .array(names.map { ["app": .string($0)] })]
        return Array(document.line.utf8)
    }

    /// Refuses a request for an unknown app, or for a key or device that the caller may not use; nil if it is allowed.
    func refusal(of request: ProducerMessage, _ session: Session) -> Nack? {
        switch request {
        case .get(let get): refusal(of: get.target.name, session, get.sequence)
        case .status(let query): refusal(of: query.target.name, session, query.sequence)
        case .activity(let query): refusal(of: query.target.name, session, query.sequence)
        case .forget(let forget): refusal(of: forget.target.name, session, forget.sequence)
        case .register(let registration), .unregister(let registration):
            if let target = registration.target {
                refusal(of: target.name, session, registration.sequence)
            } else {
                refusal(ofDevice: registration, session)
            }
        case .channel(let channel): refusal(of: channel, session)
        case .devices(let request): refusal(ofDevices: request, session)
        // These need only the role's rights, which Gateway+Ingest.swift has checked.
        case .recover, .remove, .reload, .placement, .nodeStatus: nil
        case .hello, .publish, .batch, .ping, .bye: Nack(.unknownCommand, sequence: request.sequence)
        }
    }

    private func refusal(of key: Key, _ session: Session, _ sequence: Int64) -> Nack? {
        guard let app = appIndex(key.appBytes) else { return Nack(unknownApp: key.app, sequence: sequence) }
        return refusal(of: key, app, session, sequence)
    }

    /// The refusal if a session may not use this name, or nil. The refusal's `field` says whether the app or the name
    /// is forbidden.
    func refusal(of key: Key, _ app: UInt16, _ session: Session, _ sequence: Int64) -> Nack? {
        guard !mayUse(key.ownNameBytes, of: app, session) else { return nil }
        let isHisApp = settings.access.covers(user: session.user, role: session.role, app: settings.apps[Int(app)])
        let detail =
            isHisApp
            ? "\(session.user) may not use the \(key.kind.name) \(key.name): add its prefix to `prefixes`"
            : "\(session.user) may not use the app \(key.app): add it to `apps`"
        return Nack(.notAllowed, sequence: sequence, detail: detail, field: isHisApp ? key.kind.name : "app")
    }

    /// Checks a registration of a device token, which belongs to no activity. Such tokens get the starts of every
    /// producer of the app, so they need a separate right.
    private func refusal(ofDevice registration: Registration, _ session: Session) -> Nack? {
        guard appIndex(Array(registration.app.utf8)[...]) != nil else {
            return Nack(unknownApp: registration.app, sequence: registration.sequence)
        }
        let owner = Array(registration.user.utf8)
        let isAllowed = settings.access.allows(
            user: session.user, role: session.role, app: registration.app, devicesOf: owner)
        let detail = "\(session.user) may not change this user's device tokens: check `devices` and `apps`"
        return isAllowed ? nil : Nack(.notAllowed, sequence: registration.sequence, detail: detail, field: "user")
    }

    private func refusal(of request: ChannelRequest, _ session: Session) -> Nack? {
        guard let app = appIndex(Array(request.app.utf8)[...]) else {
            return Nack(unknownApp: request.app, sequence: request.sequence)
        }
        let isAllowed =
            mayUse(Array(request.channel.utf8)[...], of: app, session)
            || request.action == .list && mayUse([], of: app, session)
        let detail = "\(session.user) may not use this channel of \(request.app): check `apps` and `prefixes`"
        return isAllowed ? nil : Nack(.notAllowed, sequence: request.sequence, detail: detail, field: "channel")
    }
}

extension Nack {
    init(unknownApp app: String, sequence: Int64) {
        self.init(.unknownApp, sequence: sequence, detail: "The app '\(app)' is not configured", field: "app")
    }
}
