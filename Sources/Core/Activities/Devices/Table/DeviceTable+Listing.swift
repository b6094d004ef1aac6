import CarillonActivityTypes
import CarillonDelivery
import Codes
import Wire

/// Lists devices in pages. A cursor holds a device's slot (its index in this table) and the registry shard's epoch,
/// because slots differ from one owner to the next.
extension DeviceTable {
    private static let pageBytesMax: Int = 262_144

    package var followedTopicCount: Int { topics.count }

    /// The app, name and number of devices of the topic at `position`, which must be below `followedTopicCount`.
    package func followedTopic(at position: Int) -> (app: UInt16, name: [UInt8], followerCount: Int) {
        topics.topic(at: position)
    }

    func page(_ query: DeviceQuery, epoch: UInt64, isVisible: (DeviceName) -> Bool) throws(Fault) -> DevicePage {
        // The cursor stays below 2^53, so that JSON readers keep it exact.
        let tag: UInt64 = epoch % 0xf_ffff + 1
        guard query.cursor == 0 || query.cursor >> 32 == tag else {
            let detail = "the cursor is invalid or predates a failover; list again from the first page"
            throw Fault(.badField, detail, at: "cursor")
        }
        let matches = slots(matching: query)
        let found = matches.page(from: Int(query.cursor & 0xffff_ffff), atMost: min(query.limit, DeviceQuery.limitMax))
        var page = DevicePage(total: matches.count, next: found.next.map { tag << 32 | UInt64($0) })
        var byteCount = 0
        for slot in found.slots {
            guard byteCount < Self.pageBytesMax else {
                page.next = tag << 32 | UInt64(slot)
                break
            }
            guard let name = name(at: slot), isVisible(name) else { continue }
            let device = summary(of: name, at: slot)
            page.devices.append(device)
            byteCount += name.user.count + name.device.count + device.traits.textByteCount
            for topic in device.topics + device.mutedTopics { byteCount += topic.count + 3 }
            for token in device.tokens { byteCount += token.attributesType.count + 100 }
        }
        return page
    }

    private func slots(matching query: DeviceQuery) -> SlotSet {
        let following = slots(following: query.topic.isEmpty ? nil : query.topic, app: query.app)
        guard !query.user.isEmpty || !query.device.isEmpty else { return following }
        var found = SlotSet()
        for name in devices(matching: DeviceName(app: query.app, user: query.user, device: query.device)) {
            if let slot = slot(of: name), following.contains(slot) { found.insert(slot) }
        }
        return found
    }

    private func summary(of name: DeviceName, at slot: Int) -> DeviceSummary {
        let profile = profile(at: slot) ?? DeviceProfile()
        let tokens = tokens(at: slot).map {
            DeviceSummary.Token(
                destination: $0.destination, attributesType: $0.attributesType,
                registeredAtMilliseconds: $0.registeredAtMilliseconds, fault: $0.fault)
        }
        var summary = DeviceSummary(name: name, traits: profile.traits, topics: profile.topics, tokens: tokens)
        summary.mutedTopics = profile.mutedTopics
        return summary
    }
}
