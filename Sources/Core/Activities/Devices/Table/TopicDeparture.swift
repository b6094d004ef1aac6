package import CarillonActivityTypes

/// Topics that a device has just unfollowed, with or without ending their cards. They are recorded because the device's
/// profile no longer leads to their activities.
package struct TopicDeparture {
    package let device: DeviceName
    package let topics: [[UInt8]]

    init?(of device: @autoclosure () -> DeviceName, from old: DeviceProfile, to new: DeviceProfile) {
        guard !old.topics.isEmpty && old.topics != new.topics || old.endedTopics != new.endedTopics else { return nil }
        let kept: Set<[UInt8]> = Set(new.topics)
        let known: Set<DeviceProfile.EndedTopic> = Set(old.endedTopics)
        topics = old.topics.filter { !kept.contains($0) } + new.endedTopics.filter { !known.contains($0) }.map(\.name)
        guard !topics.isEmpty else { return nil }
        self.device = device()
    }
}
