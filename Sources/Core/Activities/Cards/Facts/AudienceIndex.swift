import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
import CarillonKeys
import CarillonPrimitives

/// Indexes published starts (`StartRequest`) by topic and recipient, to find those whose audience includes a device.
final class AudienceIndex {
    private struct Topic: Hashable {
        let app: UInt16
        let name: [UInt8]
    }

    private var byTopic = LargeMap<Topic, [StartRequest]>()
    /// The published starts that name each user or device. A key with an empty device ID stands for all devices of the
    /// user.
    private var byRecipient = LargeMap<DeviceName, [StartRequest]>()
    private(set) var topicRequestCount: Int = 0

    var isEmpty: Bool { byTopic.isEmpty && byRecipient.isEmpty }

    /// Every published start in the index, once for each of its topics and recipients.
    var all: [StartRequest] { byTopic.all.flatMap(\.value) + byRecipient.all.flatMap(\.value) }

    func add(_ request: StartRequest) { change(request, by: 1) { $0.append(request) } }

    func remove(_ request: StartRequest) { change(request, by: -1) { list in list.removeAll { $0 === request } } }

    func requests(topic: [UInt8], app: UInt16) -> [StartRequest] { byTopic[Topic(app: app, name: topic)] ?? [] }

    /// The published starts that name the device or its user.
    func requests(naming name: DeviceName) -> [StartRequest] {
        guard !byRecipient.isEmpty else { return [] }
        return (byRecipient[name] ?? []) + (byRecipient[DeviceName(app: name.app, user: name.user, device: [])] ?? [])
    }

    func requests(followedBy name: DeviceName, in table: DeviceTable) -> [StartRequest] {
        guard !byTopic.isEmpty, let profile = table.profile(of: name) else { return [] }
        return profile.topics.flatMap { requests(topic: $0, app: name.app) }
    }

    func requests(including name: DeviceName, in table: DeviceTable) -> [StartRequest] {
        requests(naming: name) + requests(followedBy: name, in: table)
    }

    /// How many followers the app's due topic starts have not reached. A device counts once for each topic.
    func waitingCount(app: UInt16, in table: DeviceTable, now: Moment) -> Int {
        waitingCounts(only: app, in: table, now: now)[app] ?? 0
    }

    /// The same for all apps in one pass, or `only` for one.
    func waitingCounts(only: UInt16? = nil, in table: DeviceTable, now: Moment) -> [UInt16: Int] {
        var counts: [UInt16: Int] = [:]
        for (topic, requests) in byTopic.all where topic.app == only ?? topic.app {
            let app: UInt16 = topic.app
            for request in requests where !request.outcome.isFinal && request.dueAt <= now.wall {
                let left: ByProvider<Double> = ByProvider {
                    Double(request.walks[$0].remaining(of: topic.name, among: request.targets, app: app, in: table))
                }
                counts[app, default: 0] +=
                    Int(left[.apns] + (left[.fcm] - left[.apns]) * table.androidFraction) / request.partCount
            }
        }
        return counts
    }

    private func change(_ request: StartRequest, by count: Int, _ body: (inout [StartRequest]) -> Void) {
        let app = request.keyState.account.app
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
