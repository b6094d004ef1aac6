import CarillonDelivery
import Codes
import LiveActivity
import Wire

/// The callers' rights under the current configuration. The gateway checks them when a request arrives; the owner
/// checks again where much time may have passed since.
package protocol CallerRights: Sendable {
    /// Whether the producer `user` may publish to the key `name` and register tokens for it.
    func allowsForwarded(user: String, app: String, name: ArraySlice<UInt8>) -> Bool
    /// Whether the producer `user` may start activities on the devices of the app user `owner`.
    func allowsForwarded(user: String, app: String, startsFor owner: [UInt8]) -> Bool
    /// Whether the producer `user` may start activities on the devices that follow `topic`.
    func allowsForwarded(user: String, app: String, startsTopic topic: [UInt8]) -> Bool
    /// Whether the producer `user` may register and remove the device tokens of the app user `owner`.
    func allowsForwarded(user: String, app: String, devicesOf owner: [UInt8]) -> Bool
}

/// The events of one producer that are held back because this node's configuration does not allow them.
package struct WithheldEvents: Hashable, Sendable {
    /// The producer's name.
    package var producer: String
    /// How many keys have a withheld event of this producer.
    package var keyCount: Int
    /// The time until the first of the withheld events fails, in milliseconds.
    package var millisecondsLeft: Int64

    package init(producer: String, keyCount: Int, millisecondsLeft: Int64) {
        self.producer = producer
        self.keyCount = keyCount
        self.millisecondsLeft = millisecondsLeft
    }
}
