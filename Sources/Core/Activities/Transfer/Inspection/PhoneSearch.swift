import CarillonActivityTypes
import CarillonCards
import CarillonDevices

/// Decides which starts and update tokens belong to the user, device or device token that `why` was asked about.
///
/// An update token may be registered without its user, and device names such as `iphone` need not be unique. Such a
/// token is attributed through the start of its activity, or else through a device name that only this user has.
struct PhoneSearch {
    private let text: [UInt8]
    private var devices: Set<DeviceName> = []
    /// The matching devices with their user removed, leaving out device IDs that other users have too.
    private var uniqueDevices: Set<DeviceName> = []

    init(text: [UInt8]) { self.text = text }

    /// Sets the devices that the query is about: `direct`, and those in `known` that match the text. Device IDs count
    /// as unique only with `isComplete`, which says that `known` lists every device.
    mutating func follow(_ direct: [DeviceName], among known: [DeviceName], isComplete: Bool) {
        devices = Set(direct + known.filter(matches))
        guard !devices.isEmpty, isComplete else { return }
        uniqueDevices = Set(devices.filter(\.isNamed).map(Self.withoutUser))
        for other in known where !other.user.isEmpty && uniqueDevices.contains(Self.withoutUser(other)) {
            if !matches(other) { uniqueDevices.remove(Self.withoutUser(other)) }
        }
    }

    var count: Int { devices.count }

    var sortedDevices: [DeviceName] {
        devices.sorted { $0.device.lexicographicallyPrecedes($1.device) }
    }

    func matches(_ device: DeviceName) -> Bool {
        device.user == text || device.device == text || devices.contains(device)
    }

    /// Whether an update token that was registered under `owner` belongs to the user or device that was asked about.
    /// `starts` are the start records of its activity.
    func matches(token owner: DeviceName, starts: @autoclosure () -> StartList) -> Bool {
        if matches(owner) { return true }
        guard owner.user.isEmpty, !devices.isEmpty else { return false }
        if uniqueDevices.contains(owner) { return true }
        let starts: StartList = starts()
        guard !starts.isEmpty else { return false }
        guard owner.isNamed else { return starts.allSatisfy { matches($0.name) } }
        return devices.prefix(DeviceTable.devicesPerUserMax).contains {
            owner.mayMean($0) && starts.start(on: $0) != nil
        }
    }

    private static func withoutUser(_ name: DeviceName) -> DeviceName {
        DeviceName(app: name.app, user: [], device: name.device)
    }
}
