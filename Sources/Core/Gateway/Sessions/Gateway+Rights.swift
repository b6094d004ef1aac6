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
        let document: JSONValue = [
            "apps": .array(names.map { ["app": .string($0)] }),
            "may_read_reports": .bool(session.role?.has(.inspect) == true),
        ]
        return Array(document.line.utf8)
    }

    /// Refuses a request for an unknown app, or for a key or device that the caller may not use; nil if it is allowed.
    func refusal(of request: ProducerMessage, _ session: Session) -> Nack? {
        switch request.traits.scope {
        case .key(let key): refusal(of: key, session, request.sequence)
        case .deviceToken(let app, let user): refusal(ofDeviceTokenOf: user, app: app, session, request.sequence)
        case .channels(let channel): refusal(of: channel, session)
        case .devices(let devices): refusal(ofDevices: devices, session)
        case .app(let app) where settings.access.confines(admin: session.user, from: app):
            Nack(
                .notAllowed, sequence: request.sequence,
                detail: "\(session.user) may not use the app \(app): add it to `apps`", field: "app")
        // These need only the role's rights, which Gateway+Ingest.swift has checked.
        case .app, .cluster, .report, .localNode: nil
        case .session, .event: Nack(.unknownCommand, sequence: request.sequence)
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
    private func refusal(ofDeviceTokenOf user: String, app: String, _ session: Session, _ sequence: Int64) -> Nack? {
        guard appIndex(Array(app.utf8)[...]) != nil else { return Nack(unknownApp: app, sequence: sequence) }
        let owner: [UInt8] = Array(user.utf8)
        let isAllowed: Bool = settings.access.allows(user: session.user, role: session.role, app: app, devicesOf: owner)
        let detail = "\(session.user) may not change this user's device tokens: check `devices` and `apps`"
        return isAllowed ? nil : Nack(.notAllowed, sequence: sequence, detail: detail, field: "user")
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

extension Fault {
    /// For a request that the caller's node has accepted, and that `node` is responsible for.
    init(missingApp app: String, on node: String) {
        self.init(.unknownApp, "\(node) has no [app.\(app)]. Give all nodes the same apps", at: "app")
    }
}
