import Delivery

/// Finds the open start requests whose audience has a device.
final class AudienceIndex {
    private struct Topic: Hashable {
        let app: UInt16
        let name: [UInt8]
    }

    private var byTopic: LargeMap<Topic, [StartRequest]> = LargeMap()
    /// An empty device stands for all devices of the user.
    private var byRecipient: LargeMap<DeviceName, [StartRequest]> = LargeMap()
    private(set) var topicRequestCount: Int = 0

    var isEmpty: Bool { byTopic.isEmpty && byRecipient.isEmpty }

    /// Every request, once for each of its topics and recipients.
    var all: [StartRequest] { byTopic.all.flatMap(\.value) + byRecipient.all.flatMap(\.value) }

    func add(_ request: StartRequest) { change(request, by: 1) { $0.append(request) } }

    func remove(_ request: StartRequest) { change(request, by: -1) { list in list.removeAll { $0 === request } } }

    func requests(topic: [UInt8], app: UInt16) -> [StartRequest] { byTopic[Topic(app: app, name: topic)] ?? [] }

    /// The requests that name the device or its user.
    func requests(naming name: DeviceName) -> [StartRequest] {
        guard !byRecipient.isEmpty else { return [] }
        return (byRecipient[name] ?? []) + (byRecipient[DeviceName(app: name.app, user: name.user, device: [])] ?? [])
    }

    /// The requests for the topics that the device follows.
    func requests(followedBy name: DeviceName, in table: DeviceTable) -> [StartRequest] {
        guard !byTopic.isEmpty, let profile = table.profile(of: name) else { return [] }
        return profile.topics.flatMap { requests(topic: $0, app: name.app) }
    }

    private func change(_ request: StartRequest, by count: Int, _ body: (inout [StartRequest]) -> Void) {
        let app = request.name.account.app
        if request.hasTopics { topicRequestCount += count }
        for topic in request.targets.topics.map({ Topic(app: app, name: $0) }) {
            byTopic.change(topic, from: [], body)
            byTopic.removeValue(forKey: topic, if: \.isEmpty)
        }
        for name in request.targets.names(app: app) {
            byRecipient.change(name, from: [], body)
            byRecipient.removeValue(forKey: name, if: \.isEmpty)
        }
    }
}
