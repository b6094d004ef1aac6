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
    /// Those of `guests` that were claimed, and whose device ID no other user has.
    private var uniqueDevices: Set<DeviceName> = []

    /// The query is about the devices in `direct`, and those in `known` that match the text.
    init(text: [UInt8], direct: [DeviceName], among known: [DeviceName]) {
        self.text = text
        devices = Set(direct + known.filter(matches))
    }

    /// The matching devices with their user removed.
    var guests: Set<DeviceName> { Set(devices.filter(\.isNamed).map(Self.withoutUser)) }

    /// Attributes the tokens of those `guests` whose ID is unique. `known` must list every device with such an ID.
    mutating func claim(_ guests: [DeviceName], among known: [DeviceName]) {
        uniqueDevices = Set(guests)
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
