package import CarillonActivityTypes
package import CarillonCards
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity
import Wire

/// What the stored rows say about the past of a key's newest instance, besides its recent events.
package struct KeyHistory: Sendable {
    /// The most devices, and the most tokens, whose steps are listed. More would bury the calls of a large audience.
    private static let devicesMax: Int = 20
    private static let laterStartsMax: Int = 4

    /// The key's first handle. An earlier activity of the same name had another.
    package let keyHandle: UInt64
    /// The first start, and the latest ones that added to its audience.
    package let starts: [(record: EventRecord, outcome: EventOutcome)]
    package let steps: [CardStep]
    /// Whether `steps` leaves out some devices.
    package let hasMoreDevices: Bool
    /// The highest revision, which the next call must reach.
    package let revision: Int64?

    init(_ keyState: KeyState, tokens: UpdateTokens, cards: CardQueries) {
        keyHandle = keyState.keyHandles.first
        starts = cards.publishedStarts(of: keyState, latest: Self.laterStartsMax)
        steps = cards.steps(of: keyState, deviceCount: Self.devicesMax) + Self.registrations(of: keyState, in: tokens)
        let counts: [Int] = [
            cards.starts(of: keyState).count, keyState.tokenCount, tokens.quarantine.destinations(of: keyState).count,
        ]
        hasMoreDevices = keyState.share != nil || counts.contains { $0 > Self.devicesMax }
        revision = keyState.runMemory.revisions.stored
    }

    package var attributesType: String? {
        firstStart?["attributes-type"].flatMap { try? JSONValue(parsing: $0.span) }?.string
    }

    /// As JSON. They are a part of the payload.
    package var attributes: [UInt8]? { firstStart?["attributes"] }

    private var firstStart: RawObject? {
        starts.first.flatMap { RawObject(RawObject($0.record.payloadCopy)?["aps"] ?? []) }
    }

    private static func registrations(of keyState: KeyState, in tokens: UpdateTokens) -> [CardStep] {
        let used: [ActivityToken] = keyState.tokens.suffix(devicesMax).compactMap { subscriber in
            tokens.active[subscriber.destination].map { ActivityToken($0) }
        }
        let held: [ActivityToken] = tokens.quarantine.destinations(of: keyState).suffix(devicesMax).compactMap {
            guard let row = tokens.quarantine[$0]?.row, row.instance == keyState.instance else { return nil }
            return ActivityToken($0, row)
        }
        // An Android device registers no token for a card: its start subscribes it.
        return (used + held).filter { !$0.destination.provider.subscribesAtStart }.map {
            CardStep(.token, on: $0.name, at: $0.registeredAtMilliseconds, reason: $0.fault?.name ?? "")
        }
    }
}
