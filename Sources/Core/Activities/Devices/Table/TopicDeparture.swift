package import CarillonActivityTypes

/// Topics that a device has just left or ended. They are recorded because their activities can no longer be found
/// through its profile.
package struct TopicDeparture {
    package let device: DeviceName
    package let topics: [[UInt8]]

    init?(of device: @autoclosure () -> DeviceName, from old: DeviceProfile, to new: DeviceProfile) {
        guard !old.topics.isEmpty && old.topics != new.topics || old.endedTopics != new.endedTopics else { return nil }
        let (kept, known): (Set<[UInt8]>, Set<DeviceProfile.EndedTopic>) = (Set(new.topics), Set(old.endedTopics))
        topics = old.topics.filter { !kept.contains($0) } + new.endedTopics.filter { !known.contains($0) }.map(\.name)
        guard !topics.isEmpty else { return nil }
        self.device = device()
    }
}
