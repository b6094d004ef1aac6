package import CarillonPrimitives

/// What an FCM message carries besides the event, so that any message can create its card. Many items share one.
package final class CardEnvelope: Hashable, Sendable {
    package struct Content: Hashable, Sendable {
        package var activity: [UInt8]
        package var instance: UInt32
        package var generation: UInt16
        package var floor: UInt16
        /// When the card's start was accepted.
        package var began: WallTime?
        /// The payload of the start, which has the attributes; empty if that is no longer known.
        package var start: [UInt8] = []
        /// Whether FCM should store the message for only a minute, because a newer state or a resend will follow.
        package var isFleeting: Bool = false

        package init(activity: [UInt8], instance: UInt32, generation: UInt16, floor: UInt16) {
            self.activity = activity
            self.instance = instance
            self.generation = generation
            self.floor = floor
        }
    }

    package let content: Content

    package init(_ content: Content) { self.content = content }

    package static func == (left: CardEnvelope, right: CardEnvelope) -> Bool {
        left === right || left.content == right.content
    }

    package func hash(into hasher: inout Hasher) { hasher.combine(content) }
}
