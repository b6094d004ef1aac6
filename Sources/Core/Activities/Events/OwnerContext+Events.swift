package import CarillonActivityTypes
import CarillonDelivery
package import CarillonKeys
import CarillonRows
package import Codes
import Wire

/// Checks of an already accepted event against the producers' current rights and the current settings.
extension OwnerContext {
    package func mayPublish(_ keyState: KeyState, _ producer: [UInt8]) -> Bool {
        mayPublish(to: keyState.stem.ownNameBytes, app: keyState.account.app, producer)
    }

    /// The refusal if the producer may not use a run's channel; else nil.
    package func refusal(ofChannel name: [UInt8], app: UInt16, for producer: [UInt8]) -> Fault? {
        guard !mayPublish(to: name[...], app: app, producer) else { return nil }
        let (user, channel) = (String(decoding: producer, as: UTF8.self), String(decoding: name, as: UTF8.self))
        return Fault(
            .notAllowed, "\(user) may not use the channel \(channel): add its prefix to `prefixes`", at: "channel")
    }

    private func mayPublish(to name: ArraySlice<UInt8>, app: UInt16, _ producer: [UInt8]) -> Bool {
        // Without certificates, producers are anonymous.
        guard let rights, !producer.isEmpty else { return true }
        return rights.allowsForwarded(
            user: String(decoding: producer, as: UTF8.self), app: settings.apps[Int(app)], name: name)
    }

    package func mayLeave(_ record: EventRecord, _ keyState: KeyState) -> Bool { mayPublish(keyState, record.producer) }

    /// Whether the key belongs to another producer: `producer` may not publish to it, but the key's creator or
    /// `registrant`, who registered one of its tokens, may.
    package func isOfOtherProducer(_ keyState: KeyState, registrant: [UInt8]?, for producer: [UInt8]) -> Bool {
        guard rights != nil, keyState.isUsed, !mayPublish(keyState, producer) else { return false }
        return [keyState.creator, registrant ?? []].contains {
            !$0.isEmpty && $0 != producer && mayPublish(keyState, $0)
        }
    }

    /// The `eventFailed` feedback for an event that has failed or expired; nil for other outcomes, or if feedback is
    /// off.
    package func feedback(on outcome: EventOutcome, of event: StoredEvent, _ keyState: KeyState) -> OwnerEffect? {
        guard outcome.isFailure || outcome == .expired, settings.emitsFeedback else { return nil }
        return .notice(.feedback(.eventFailed(keyState.receipt(for: event, outcome))))
    }
}
