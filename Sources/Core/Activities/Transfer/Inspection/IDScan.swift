import CarillonActivityTypes
import CarillonCards
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// The devices, update tokens and starts that have one of some IDs as their user or device ID.
///
/// Device IDs have no index, and a node cannot tell that a text is the name of another node's activity. So most
/// searches come here, and must be cheap when they find nothing: IDs are compared where they are stored.
struct IDScan {
    let tokens: [TokenEntry]
    /// With repeats, and with the owners of `tokens`.
    let devices: [DeviceName]
    /// The activities that may name one of the IDs.
    let activities: [KeyState]
    /// Whether all start records of `activities` were read.
    let hasAllStarts: Bool

    /// Reads up to `most` entries of each table.
    init(for ids: [[UInt8]], atMost most: Int, _ table: DeviceTable, _ active: TokenTable, _ cards: CardQueries) {
        func isSought(_ id: some Collection<UInt8>) -> Bool {
            ids.contains { $0.count == id.count && $0.elementsEqual(id) }
        }
        tokens = active.some(scanning: most) { isSought($0) || isSought($1) }
        activities = cards.activities(naming: ids, amongLast: most).found
        var found: [DeviceName] = table.someDevices(most) { isSought($0) || isSought($1) } + tokens.map(\.ownerName)
        var left: Int = most
        for keyState in activities where left > 0 {
            let starts: StartList = cards.starts(of: keyState)
            found += starts.devices(amongLast: left) { isSought($0) || isSought($1) }
            left -= starts.count
        }
        devices = found
        hasAllStarts = left > 0
    }
}

extension TokenEntry {
    /// The user and device under which the token was registered.
    var ownerName: DeviceName { row.deviceName(app: destination.app) }
}
