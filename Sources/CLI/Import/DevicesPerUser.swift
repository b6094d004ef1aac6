import Wire

/// Counts each user's devices in a dry run, which has no cluster to refuse them. It keeps only hashes, because a file
/// can have millions of rows.
struct DevicesPerUser {
    private var devices: Set<Int> = []
    private var counts: [Int: UInt8] = [:]

    /// Returns false if the device is one too many for its user.
    mutating func admit(_ device: DeviceRegistration) -> Bool {
        let name: Int = [device.user, device.device].hashValue
        guard !device.user.isEmpty, !devices.contains(name) else { return true }
        let user: Int = device.user.hashValue
        guard counts[user, default: 0] < ProducerProtocol.devicesPerUserMax else { return false }
        counts[user, default: 0] += 1
        devices.insert(name)
        return true
    }
}
