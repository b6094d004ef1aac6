internal import CarillonAPI
internal import CarillonActivityTypes
internal import CarillonConfiguration
internal import CarillonDevices
internal import CarillonPrimitives
internal import CarillonTransfer
internal import LiveActivity
import Wire

/// The parts of documents that describe devices, topics and scheduled starts.
struct DeviceDocuments {
    /// The maximum number of topics listed for one device.
    private static let ownTopicsShown: Int = 100
    private static let usesShown: Int = 500
    private static let recipientsShown: Int = 3
    private static let refusalsShown: Int = 100

    let topics: TopicInspector
    let settings: Settings
    let nodeName: String

    /// Up to five topics in use whose names resemble ones that `devices` follow, to reveal typos.
    func similarTopics(to devices: [DeviceRow]) -> [TopicReport] {
        topics.resembling(devices, atMost: 5).map { topic in
            var report = TopicReport(topic, settings)
            report.isMisspelled = true
            return report
        }
    }

    /// The node's refusals of `devices`, of the user, device or activity `text`, and of unknown phones.
    func refusals(_ all: PhoneRefusals, about text: String, _ devices: [DeviceRow], now: Int64) -> [RefusalReport] {
        let names = Set<[[UInt8]]>(devices.map { [$0.name.user, $0.name.device] })
        let found: [PhoneRefusal] = all.recent(now: now) { refusal in
            guard let sender = refusal.sender else { return true }
            return [sender.user, sender.device, refusal.activity].contains(text)
                || names.contains([Array(sender.user.utf8), Array(sender.device.utf8)])
        }
        return found.prefix(Self.refusalsShown).map(\.report)
    }

    func topicList(holding text: [UInt8], after: Int) -> TopicListReport {
        let found = topics.largest(holding: text, from: after, atMost: TopicListReport.topicsMax)
        let used = topics.inUse(holding: text, atMost: Self.usesShown)
        var report = TopicListReport()
        report.node = nodeName
        report.list = DocumentQuery.List.topics.rawValue
        report.topics = found.rows.map { TopicReport($0, settings) }
        report.uses = used.rows.map { TopicReport($0, settings) }
        report.next = found.next
        report.total = Int64(topics.count)
        report.isWhole = used.isWhole
        return report
    }

    func schedule(_ listing: ScheduleListing) -> ScheduleReport {
        var report = ScheduleReport()
        report.node = nodeName
        report.list = DocumentQuery.List.starts.rawValue
        report.total = Int64(listing.count)
        report.isWhole = listing.isWhole
        report.starts = listing.rows.map { row in
            let targets: StartTargets = row.start.targets
            var start = ScheduleReport.Start()
            start.app = row.key.app
            start.name = row.key.name
            start.dueAt = row.start.dueAt.milliseconds
            start.eventID = String(decoding: row.start.eventID, as: UTF8.self)
            start.targetCount = Int64(targets.topics.count + targets.recipients.count)
            start.topics = row.topics.map { TopicReport($0, settings) }
            start.recipients = targets.recipients.prefix(Self.recipientsShown).map {
                RecipientReport(user: $0.user, device: $0.device)
            }
            return start
        }
        return report
    }

    func profile(of device: DeviceRow) -> ProfileReport {
        let traits: DeviceTraits = device.profile.traits
        let app: AppSettings = settings.apps[Int(device.name.app)]
        var report = ProfileReport()
        report.app = app.name
        report.holder = RecipientReport(device.name)
        report.platform = (device.provider ?? (app.sendsToAndroid ? nil : .apns))?.platform ?? ""
        report.seenAt = device.seenAt.milliseconds
        report.signedOutAt = device.signedOutAt?.milliseconds
        report.hasStartToken = device.hasStartToken
        report.osVersion = String(decoding: traits.osVersion ?? [], as: UTF8.self)
        report.language = String(decoding: traits.language ?? [], as: UTF8.self)
        report.activitiesEnabled = traits.activitiesEnabled
        report.frequentUpdates = traits.frequentUpdates
        report.isMuted = traits.muted == true
        report.topicCount = Int64(device.profile.topics.count)
        let muted = Set<[UInt8]>(device.profile.mutedTopics)
        report.topics = device.profile.topics.prefix(Self.ownTopicsShown).map { name in
            var topic = ProfileReport.Topic()
            topic.name = String(decoding: name, as: UTF8.self)
            topic.isMuted = muted.contains(name)
            return topic
        }
        return report
    }
}
