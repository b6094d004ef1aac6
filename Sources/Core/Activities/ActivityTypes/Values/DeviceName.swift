/// A device as the caller names it. Push-to-start and ordinary tokens belong to a device, and an activity is started
/// once per device.
package struct DeviceName: Hashable, Sendable {
    /// Longest name of a user or a device in bytes.
    package static let bytesMax = 128

    /// The app's index in `OwnerSettings.apps`.
    package var app: UInt16
    /// The caller's name for the user; empty if none was given.
    package var user: [UInt8]
    /// The caller's name for the device.
    package var device: [UInt8]

    package init(app: UInt16, user: [UInt8], device: [UInt8]) {
        self.app = app
        self.user = user
        self.device = device
    }

    package func hash(into hasher: inout Hasher) { Self.hash(app, user[...], device[...], into: &hasher) }

    /// Feeds the parts of a device name to `hasher`. It hashes the bytes in bulk, which is faster than `Array`'s
    /// hashing byte by byte.
    package static func hash(
        _ app: UInt16, _ user: ArraySlice<UInt8>, _ device: ArraySlice<UInt8>, into hasher: inout Hasher
    ) {
        hasher.combine(user.count << 32 | device.count << 16 | Int(app))
        user.withUnsafeBytes { hasher.combine(bytes: $0) }
        device.withUnsafeBytes { hasher.combine(bytes: $0) }
    }

    /// Whether it names one device. A name with an empty `device` stands for all of a user's devices, or for an unknown
    /// one.
    package var isNamed: Bool { !device.isEmpty }
    package var isShort: Bool { user.count <= Self.bytesMax && device.count <= Self.bytesMax }

    /// Whether this name, which came with an update token, may refer to `other`: the device IDs match, and this name
    /// has the same user or none.
    package func mayMean(_ other: DeviceName) -> Bool { device == other.device && (user.isEmpty || user == other.user) }
}
