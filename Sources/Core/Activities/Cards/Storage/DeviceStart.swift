import CarillonActivityTypes
import CarillonDelivery
import CarillonEvents
import CarillonKeys

/// A record with its device, as its own row has it.
struct DeviceStart: Hashable, Sendable {
    var name: DeviceName
    var instance: UInt32
    var state: StartState
    var sinceMilliseconds: Int64
    var reason = ""
    var card: StoredCard?
}

extension UpdateTokens {
    func reportedToken(of start: DeviceStart, _ keyState: KeyState) -> Destination? {
        reportedToken(of: start.name, instance: start.instance, keyState)
    }
}
