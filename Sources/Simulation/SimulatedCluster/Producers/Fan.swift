import CarillonActivityTypes
internal import LiveActivity
internal import Wire

/// A device in the plan `audiences`: its profile, and what its app has told the cluster.
final class Fan {
    enum Request: Hashable, Sendable {
        /// Registers the OS version and the topics.
        case profile
        case dismiss(instance: Int)
        case signOut
        /// A further start of a running instance, for the fan's last topic or else its user.
        case invite(instance: Int)
    }

    /// When a request was first sent, and when it was confirmed.
    struct Progress {
        let askedAt: Int64
        var confirmedAt: Int64?
        var attempts: Int = 0
    }

    /// The two topics that an instance's first start names.
    static func topics(of producer: Int) -> [String] { ["t\(producer).red", "t\(producer).blue"] }

    let device: StartDevice
    /// Empty if the app does not report it.
    let osVersion: String
    let topics: [String]
    /// Whether later starts add it to the audience.
    let isGuest: Bool
    var requests: [Request: Progress] = [:]
    /// When its push-to-start token was first sent.
    var tokenAskedAt: Int64?
    /// When APNs accepted the start of each instance.
    var acceptedAt: [Int: Int64] = [:]
    /// The phones whose tokens were registered well before the sign-out.
    var signedOutPhones: [Phone] = []

    init(_ device: StartDevice, osVersion: String, topics: [String], isGuest: Bool) {
        self.device = device
        self.osVersion = osVersion
        self.topics = topics
        self.isGuest = isGuest
    }

    var user: String { String(decoding: device.name.user, as: UTF8.self) }

    /// The earliest time at which the cluster could start an instance here; nil if it must not.
    func eligibleSince(_ instance: Int) -> Int64? { latest(tokenAskedAt, instance) { $0.askedAt } }

    /// Since when the cluster owes the start of an instance; nil if it does not.
    func owedSince(_ instance: Int) -> Int64? {
        guard requests[.signOut] == nil, requests[.dismiss(instance: instance)] == nil else { return nil }
        return latest(device.registeredAt, instance) { $0.confirmedAt }
    }

    private func latest(_ tokenTime: Int64?, _ instance: Int, _ time: (Progress) -> Int64?) -> Int64? {
        var needed: [Request] = topics.isEmpty ? [] : [.profile]
        if !topics.contains(where: Self.topics(of: device.producer).contains) {
            needed.append(.invite(instance: instance))
        }
        let times: [Int64?] = [tokenTime] + needed.map { requests[$0].flatMap(time) }
        return times.contains(nil) ? nil : times.compactMap { $0 }.max()
    }

    func message(_ request: Request, _ sequence: Int64, of producer: Producer) -> ProducerMessage? {
        let app = producer.key.app
        let name = String(decoding: device.name.device, as: UTF8.self)
        func target(_ instance: Int) -> Target? {
            Target(app: app, kind: .activity, name: producer.key.name, instance: UInt32(instance))
        }
        switch request {
        case .profile:
            var lines = JSONLines()
            lines.append(DeviceRegistration(user: user, device: name, osVersion: osVersion, topics: topics).line)
            return .devices(DeviceRequest(sequence: sequence, app: app, .update(lines)))
        case .dismiss(let instance):
            guard let target = target(instance) else { return nil }
            let action: DeviceRequest.Action = .removeUpdateTokens(target, .dismissed)
            return .devices(DeviceRequest(sequence: sequence, app: app, action, user: user, device: name))
        case .signOut:
            return .devices(DeviceRequest(sequence: sequence, app: app, .remove(ends: true), user: user, device: name))
        case .invite(let instance):
            // It has the state of the first start, so the cluster has to put in the newest.
            guard let target = target(instance), var event = producer.firstStarts[instance],
                let id = EventID(bytes: Array("invite.\(user).\(instance)".utf8))
            else { return nil }
            event.isInvitation = true
            let audience: Audience = topics.last.map { Audience(topics: [$0]) } ?? Audience(users: [user])
            return .publish(
                Publish(
                    sequence: sequence, target: target, id: id, payload: event.payload, event: .start,
                    audience: audience))
        }
    }
}
