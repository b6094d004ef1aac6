internal import CarillonAPI
internal import CarillonSimulatedAPNs
internal import CarillonSimulatedFCM
internal import LiveActivity

/// Describes a phone that runs an app, and its Lock Screen, in one form for iOS and Android.
struct AppReport {
    typealias Card = SimulatedPhoneReport.Card

    let world: SimulatedAPNs
    let fcm: SimulatedFCM
    let now: Int64

    func phone(_ phone: AppPhone, number: Int) -> SimulatedPhoneReport {
        var report = SimulatedPhoneReport()
        if case .ios(let iPhone) = phone.kit { report.deviceIndex = iPhone.device }
        let device: Device? = report.deviceIndex.flatMap(world.device)
        report.number = Int64(number)
        report.platform = report.deviceIndex == nil ? "android" : "ios"
        report.app = phone.app
        report.user = phone.user
        report.deviceID = phone.deviceID
        report.topics = phone.topics
        report.mutedTopics = phone.mutedTopics
        report.isMuted = phone.isMuted
        report.isOnline = phone.isOnline(world, fcm)
        report.isSignedIn = phone.isSignedIn
        report.pendingCount = Int64(phone.outbox.count)
        report.error = phone.outbox.problem
        report.droppedStartCount = Int64(device?.droppedStarts ?? 0)
        report.notification = device?.lastBanner.map { banner in
            var notification = SimulatedPhoneReport.Notification()
            notification.alert = Self.alert(of: banner)
            notification.time = banner.acceptedAtMilliseconds
            notification.keys = Self.keys(of: banner)
            return notification
        }
        report.cards = cards(of: phone)
        report.notes = device.map { world.doubts(on: $0, now: now).map(\.text) } ?? []
        if case .ios(let iPhone) = phone.kit, !phone.hasKit {
            report.startToken = iPhone.token("start_token")
            report.ordinaryToken = iPhone.token("ordinary_token")
        }
        return report
    }

    /// The cards that the phone shows.
    func cards(of phone: AppPhone) -> [Card] {
        switch phone.kit {
        case .ios(let iPhone):
            let all: [Int] = world.device(iPhone.device)?.activities ?? []
            return all.compactMap(world.report(ofActivity:)).filter { $0.lifetime.status(at: now) != .dismissed }
                .map { card($0, revealsToken: !phone.hasKit && iPhone.behavior.givesUpdateTokens) }
        case .android(let android):
            guard let screen: AndroidPhone = (try? fcm.installation(android.token))?.phone else { return [] }
            return screen.shade(at: now).map { card($0, alerts: screen.alerts) }
        }
    }

    private func card(_ report: SimulatedActivityReport, revealsToken: Bool) -> Card {
        let identity: CardIdentity? = CardIdentity(report.attributes)
        let alerted: Message? = world.lastAlert(ofActivity: report.index)
        var card = Card()
        card.id = "\(report.index)"
        card.activity = identity?.activity
        card.generation = identity?.generation
        card.status = report.lifetime.status(at: now).rawValue
        card.isOnChannel = report.channelID != nil
        card.attributes = ControlReport.state(report.attributes?.json ?? [])
        card.state = ControlReport.state(report.state)
        card.shownAt = report.shownAtMilliseconds
        card.alertCount = Int64(report.alerts)
        if revealsToken { card.token = report.token }
        if let alerted {
            card.alert = Self.alert(of: alerted)
            card.alertedAt = alerted.acceptedAtMilliseconds
        }
        return card
    }

    private func card(_ card: AndroidCard, alerts: [AndroidAlert]) -> Card {
        func parsed(_ text: String) -> JSONValue { ControlReport.state(Array(text.utf8)) }
        let own: [AndroidAlert] = alerts.filter { $0.activity == card.activity && $0.instance == card.instance }
        var report = Card()
        report.id = card.activity
        report.activity = card.activity
        report.generation = Int64(card.generation)
        report.status = !card.isOngoing ? "ended" : card.isStale ? "stale" : "active"
        report.attributes = parsed(card.attributes)
        report.state = parsed(card.state)
        report.alertCount = Int64(own.count)
        report.shownAt = card.timestamp * 1_000
        if let last = own.last {
            report.alert = parsed(last.alert)
            report.alertedAt = last.timestamp * 1_000
        }
        return report
    }

    private static func keys(of banner: Message) -> JSONValue? {
        guard let (body, collapseID) = banner.notification, case let root = ControlReport.state(body) else {
            return nil
        }
        let members: [JSONValue.Member] = (root["aps"]?.object ?? []) + (root.object ?? [])
        let header: [JSONValue.Member] = collapseID.map { [.init("apns-collapse-id", .string($0))] } ?? []
        return .object(members.filter { !["aps", "alert", "timestamp"].contains($0.name) } + header)
    }

    /// A message keeps an alert that is a string without its quotes.
    private static func alert(of message: Message) -> JSONValue {
        let object: JSONValue = ControlReport.state(AlertCompletion.original(ofAlert: message.alert))
        let quote: [UInt8] = [UInt8(ascii: "\"")]
        return object.object == nil ? ControlReport.state(quote + message.alert + quote) : object
    }
}
