import CarillonActivityTypes
import CarillonDelivery
import CarillonEvents
import CarillonKeys

/// The start of one instance of an activity on one device.
struct DeviceStart: Hashable, Sendable {
    var name: DeviceName
    var instance: UInt32
    var state: StartState
    var sinceMilliseconds: Int64
    var reason = ""
    var card: Card?
}

extension UpdateTokens {
    func reportedToken(of start: DeviceStart, _ keyState: KeyState) -> Destination? {
        reportedToken(of: start.name, instance: start.instance, keyState)
    }
}
