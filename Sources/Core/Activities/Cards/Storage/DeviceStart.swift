import CarillonActivityTypes
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonPrimitives

/// A start record together with its device's name, in the form that a row of kind `start` stores.
struct DeviceStart: Hashable, Sendable {
    var name: DeviceName
    var instance: UInt32
    var state: StartState
    var sinceMilliseconds: WallTime
    var reason = ""
    var card: StoredCard?
    /// Nil if they are to be inferred from the state.
    var marks: CardMarks?
}

extension UpdateTokens {
    func reportedToken(of start: DeviceStart, _ keyState: KeyState) -> Destination? {
        reportedToken(of: start.name, instance: start.instance, keyState)
    }
}
