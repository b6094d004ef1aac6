import Wire

/// The devices that want no alerts, or none of some topics, as their slots in `DeviceTable`.
struct MuteIndex {
    private var whole = SlotSet()
    private var partial = SlotSet()
    private var byTopic = TopicIndex()

    var isEmpty: Bool { whole.count + partial.count == 0 }

    mutating func update(_ slot: Int, app: UInt16, from old: DeviceProfile, to new: DeviceProfile) {
        if new.traits.muted == true { whole.insert(slot) } else { whole.remove(slot) }
        guard old.mutedTopics != new.mutedTopics else { return }
        if new.mutedTopics.isEmpty { partial.remove(slot) } else { partial.insert(slot) }
        _ = byTopic.move(slot, app: app, from: old.mutedTopics, to: new.mutedTopics)
    }

    func silences(_ slot: Int, app: UInt16, topics: Set<[UInt8]>, followed: TopicIndex) -> Bool {
        if whole.contains(slot) { return true }
        guard partial.contains(slot) else { return false }
        let unmuted: [[UInt8]] = topics.filter { !byTopic.slots(of: $0, app: app).contains(slot) }
        return unmuted.count < topics.count && !unmuted.contains { followed.slots(of: $0, app: app).contains(slot) }
    }
}
