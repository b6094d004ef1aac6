extension DeviceTable {
    /// Looks only at the first thousand followers.
    package func findsMutedFollower(of all: [[UInt8]], app: UInt16) -> Bool {
        guard hasMutes else { return false }
        let wanted = Set<[UInt8]>(all)
        return all.contains { topic in
            topics.slots(of: topic, app: app).page(from: 0, atMost: 1 + 1_000 / all.count).slots.contains {
                mutes.silences($0, app: app, topics: wanted, followed: topics)
            }
        }
    }
}
