import CarillonActivityTypes
package import CarillonDelivery
package import CarillonKeys
import Wire

/// Builds the `CardEnvelope` of each message for an Android card, from the start event that has the card's attributes.
package final class CardEnvelopes {
    /// The starts of each key, by `CardAddress.start`.
    private var starts: [KeyState: [UInt64: StoredEvent]] = [:]

    /// Returns the ID by which Android cards refer to their start (`CardAddress.start`). It is stored with them, so
    /// this hash must never change.
    package static func id(ofStart eventMark: UInt64, instance: UInt32, in keyState: KeyState) -> UInt64 {
        SipHash.hash(keyState.stem.ownNameBytes, seed: (eventMark, UInt64(instance)))
    }

    package static func id(of start: StoredEvent, in keyState: KeyState) -> UInt64 {
        id(ofStart: start.record.eventMark, instance: start.record.instance, in: keyState)
    }

    package func add(_ start: StoredEvent, in keyState: KeyState) {
        starts[keyState, default: [:]][Self.id(of: start, in: keyState)] = start
    }

    package func remove(_ start: StoredEvent, in keyState: KeyState) {
        guard !starts.isEmpty else { return }
        starts[keyState]?[Self.id(of: start, in: keyState)] = nil
        if starts[keyState]?.isEmpty == true { starts[keyState] = nil }
    }

    /// Returns what a message for an Android card carries besides the state. If the card's start is forgotten, that has
    /// no attributes, and the phone keeps the ones that it has.
    package func content(of card: CardAddress, instance: UInt32, in keyState: KeyState) -> CardEnvelope.Content {
        starts[keyState]?[card.start].map { Self.content(of: card, start: $0, in: keyState) }
            ?? Self.bareContent(of: card, instance: instance, in: keyState)
    }

    package static func content(of card: CardAddress, start: StoredEvent, in keyState: KeyState) -> CardEnvelope.Content
    {
        var content: CardEnvelope.Content = bareContent(of: card, instance: start.record.instance, in: keyState)
        content.start = Array(start.record.payload)
        content.began = start.record.acceptedAtMilliseconds
        return content
    }

    private static func bareContent(of card: CardAddress, instance: UInt32, in keyState: KeyState)
        -> CardEnvelope.Content
    {
        CardEnvelope.Content(
            activity: Array(keyState.stem.ownNameBytes), instance: instance, generation: card.generation,
            floor: card.floor)
    }
}
