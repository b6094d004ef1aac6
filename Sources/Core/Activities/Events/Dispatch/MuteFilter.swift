import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
package import CarillonKeys
import CarillonPrimitives

/// Tells which subscribers get an event without its alert.
package final class MuteFilter {
    private var topics: [KeyState: Set<[UInt8]>] = [:]
    private let registry: DeviceRegistry

    init(registry: DeviceRegistry) { self.registry = registry }

    /// Sets the topics by which devices can mute an activity.
    package func setTopics(_ new: Set<[UInt8]>, of keyState: KeyState) { topics[keyState] = new.isEmpty ? nil : new }

    func topics(of keyState: KeyState) -> Set<[UInt8]> { topics[keyState] ?? [] }

    func isMuted(_ subscriber: Subscriber, topics: Set<[UInt8]>) -> Bool {
        guard subscriber.destination.kind == .token else { return (subscriber as? ChannelSubscriber)?.isMuted == true }
        guard registry.table.hasMutes, let token = subscriber as? TokenEntry else { return false }
        // An Android card that no start includes any more stays under its guest's name after a sign-in.
        if token.destination.provider == .fcm, token.deviceParts.user.isEmpty,
            let name = token.destination.deviceToken.flatMap(registry.table.owner)
        {
            return registry.table.isMuted((name.user[...], name.device[...]), app: name.app, topics: topics)
        }
        return registry.table.isMuted(token.deviceParts, app: token.destination.app, topics: topics)
    }
}
