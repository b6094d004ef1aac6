internal import CarillonAPI
internal import CarillonActivityTypes
internal import CarillonConfiguration
internal import CarillonDevices
internal import CarillonPrimitives
internal import CarillonTransfer
internal import LiveActivity
import Wire

/// The parts of documents that describe devices, their cards, topics and scheduled starts.
struct DeviceDocuments {
    /// The maximum number of topics listed for one device.
    private static let ownTopicsShown: Int = 100
    private static let topicsShown: Int = 50
    private static let usesShown: Int = 500
    private static let recipientsShown: Int = 3
    private static let refusalsShown: Int = 100

    let topics: TopicInspector
    let settings: Settings

    /// Writes `devices`, and up to five topics in use whose names resemble ones that they follow, to reveal typos.
    func write(_ devices: [DeviceRow], _ json: inout JSONWriter) {
        json.array("devices", devices) { write($0, &$1) }
        json.array("topics_in_use", topics.resembling(devices, atMost: 5)) { topic, json in
            write(topic, &json)
            // Release 0.4 also lists unrelated topics here, and its readers sort the list by `likeness`.
            json.count("likeness", topic.name.count)
            json.member("is_misspelled", true)
        }
    }

    /// Writes the node's refusals of `devices`, of the user, device or activity `text`, and of unknown phones.
    func write(_ all: PhoneRefusals, about text: String, _ devices: [DeviceRow], now: Int64, _ json: inout JSONWriter) {
        let names: Set<[[UInt8]]> = Set(devices.map { [$0.name.user, $0.name.device] })
        let found: [PhoneRefusal] = all.recent(now: now) { refusal in
            guard let sender = refusal.sender else { return true }
            return [sender.user, sender.device, refusal.activity].contains(text)
                || names.contains([Array(sender.user.utf8), Array(sender.device.utf8)])
        }
        json.name("refusals")
        json.value(.array(found.prefix(Self.refusalsShown).map(\.json)))
    }

    func writeTopics(holding text: [UInt8], after: Int, _ json: inout JSONWriter) {
        let found = topics.largest(holding: text, from: after, atMost: Self.topicsShown)
        json.array("topics", found.rows) { write($0, &$1) }
        if let next = found.next { json.count("next", next) }
        json.count("known", topics.count)
        let used = topics.inUse(holding: text, atMost: Self.usesShown)
        json.array("topics_in_use", used.rows) { write($0, &$1) }
        json.member("is_whole", used.isWhole)
    }

    func write(_ schedule: ScheduleListing, _ json: inout JSONWriter) {
        json.count("known", schedule.count)
        json.member("is_whole", schedule.isWhole)
        json.array("starts", schedule.rows) { row, json in
            let targets: StartTargets = row.start.targets
            json.member("app", row.key.app)
            json.member("name", row.key.name)
            json.member("event_id", String(decoding: row.start.eventID, as: UTF8.self))
            json.member("due_at_ms", row.start.dueAt)
            json.count("target_count", targets.topics.count + targets.recipients.count)
            json.array("topics", row.topics) { write($0, &$1) }
            json.array("recipients", Array(targets.recipients.prefix(Self.recipientsShown))) { recipient, json in
                json.member("user", String(decoding: recipient.user, as: UTF8.self))
                json.member("device", String(decoding: recipient.device, as: UTF8.self))
            }
        }
    }

    func write(_ card: PhoneRow.Card, _ json: inout JSONWriter) {
        json.members(of: card.device)
        json.member("reason", card.explanation.reason.rawValue)
        json.count("generation", card.explanation.generation)
        json.member("is_on_channel", card.explanation.isOnChannel)
        json.member("is_muted", card.explanation.isMuted)
        if let time = card.explanation.nextAt { json.member("next_at_ms", time) }
        if let time = card.explanation.reportedAt { json.member("reported_at_ms", time) }
        if let time = card.staleAt { json.member("stale_at_ms", time) }
        if let time = card.cancelledAt { json.member("cancelled_at_ms", time) }
        if let mismatch = card.typeMismatch { write(mismatch, &json) }
        if let topic = card.endedTopic {
            json.member("ended_topic", String(decoding: topic.name, as: UTF8.self))
            json.member("topic_ended_at_ms", topic.atMilliseconds)
        }
    }

    func write(_ diagnosis: KeyDiagnosis, _ json: inout JSONWriter) {
        json.array("topics", diagnosis.topics) { write($0, &$1) }
        json.member("platform", diagnosis.provider?.platform ?? "")
        json.tally("token_faults", diagnosis.tokenFaults)
        json.tally("start_refusals", diagnosis.startRefusals)
        if let mismatch = diagnosis.typeMismatch { write(mismatch, &json) }
        if diagnosis.hasLostChannel { json.member("is_channel_lost", true) }
        if let reason = diagnosis.noChannel { json.member("no_channel", reason.rawValue) }
        if let id = diagnosis.silencedEventID { json.member("id_of_earlier_run", String(decoding: id, as: UTF8.self)) }
        if let time = diagnosis.staleAt { json.member("stale_at_ms", time) }
        json.count("priority_10_count", diagnosis.priorityUse.count)
        if let limit = diagnosis.priorityUse.limit { json.count("priority_10_per_hour", limit) }
    }

    private func write(_ mismatch: TypeMismatch, _ json: inout JSONWriter) {
        json.object("type_mismatch") { json in
            json.member("started", String(decoding: mismatch.started, as: UTF8.self))
            json.name("registered")
            json.value(.array(mismatch.registered.map { .string(String(decoding: $0, as: UTF8.self)) }))
            json.count("device_count", mismatch.deviceCount)
        }
    }

    private func write(_ topic: TopicRow, _ json: inout JSONWriter) {
        json.member("app", settings.apps[Int(topic.app)].name)
        json.member("topic", String(decoding: topic.name, as: UTF8.self))
        json.count("follower_count", topic.followerCount)
        if !topic.activity.isEmpty { json.member("activity", topic.activity) }
        if !topic.followers.isEmpty { json.array("followers", topic.followers) { $1.members(of: $0) } }
    }

    private func write(_ device: DeviceRow, _ json: inout JSONWriter) {
        let traits: DeviceTraits = device.profile.traits
        json.member("app", settings.apps[Int(device.name.app)].name)
        json.members(of: device.name)
        let mayBeAndroid: Bool = settings.apps[Int(device.name.app)].sendsToAndroid
        json.member("platform", (device.provider ?? (mayBeAndroid ? nil : .apns))?.platform ?? "")
        json.member("seen_at_ms", device.seenAt)
        json.member("has_start_token", device.hasStartToken)
        if let time = device.signedOutAt { json.member("signed_out_at_ms", time) }
        json.member("os_version", String(decoding: traits.osVersion ?? [], as: UTF8.self))
        json.member("language", String(decoding: traits.language ?? [], as: UTF8.self))
        if let isOn = traits.activitiesEnabled { json.member("activities_enabled", isOn) }
        if let isOn = traits.frequentUpdates { json.member("frequent_updates", isOn) }
        json.member("muted", traits.muted == true)
        json.count("topic_count", device.profile.topics.count)
        let muted: Set<[UInt8]> = Set(device.profile.mutedTopics)
        json.array("topics", Array(device.profile.topics.prefix(Self.ownTopicsShown))) { topic, json in
            json.member("topic", String(decoding: topic, as: UTF8.self))
            if muted.contains(topic) { json.member("muted", true) }
        }
    }
}
