import CarillonActivityTypes
import CarillonKeys
import CarillonPrimitives
import Codes
import LiveActivity
import Wire

/// Recognizes the retry of a `put` or an `end` by its `id`.
struct PutRetries {
    let deduplication: Deduplication
    let input: PutInput
    let keyState: KeyState
    let rules: PutRules
    /// The event that an earlier call with the same `id` has stored.
    let known: RecentEvents.Entry

    /// Nil if the call has no `id`, or a new one.
    init?(_ input: PutInput, _ keyState: KeyState, _ rules: PutRules, _ deduplication: Deduplication, now: Moment) {
        let event: PublishInput = input.event
        guard input.call.digest.hasID,
            let known = keyState.recent.find(id: event.eventID) ?? keyState.earlierAlert(withIDOf: event, now: now)
        else { return nil }
        self.input = input
        self.keyState = keyState
        self.rules = rules
        self.deduplication = deduplication
        self.known = known
    }

    var isOfEarlierRun: Bool {
        let firstSequenceOfRun: UInt64 = keyState.calls?.runBeganAt ?? 0
        return known.instance < keyState.instance || known.sequence < firstSequenceOfRun
    }

    /// Whether the cards still show what the call states.
    var isShown: Bool {
        input.event.event == .end
            ? !rules.phase.isOpen : rules.phase.isOpen && input.call.digest.content == rules.memory.content
    }

    /// The earlier call's ack; nil if its ID is free again. It throws if that call had other content.
    func earlierAck() throws(PutRefusal) -> Acknowledgment? {
        // The latest call is known by its whole digest, which leaves out the keys of `ignore_changes`.
        let repeatsLatest: Bool = input.event.event != .end && isShown && known == keyState.recent.last
        var refusal: PutRefusal?
        // The event was stored with or without the call's alert.
        for var event in [input.event, input.silentEvent] {
            event.begins = event.event != .end
            let hash: UInt16 = repeatsLatest ? known.content : event.callHash
            for timeline in Self.hashedTimelines(of: event) {
                event.timeline = timeline
                switch deduplication.repeated(event, keyState, callHash: hash) {
                case .success(let ack):
                    keyState.noteRepeat(ack)
                    return ack
                case .failure(let fault): refusal = PutRefusal(Fault(fault.code, fault.detail, at: "id"), .reusedID)
                case nil: break
                }
            }
        }
        if let refusal { throw refusal }
        return nil
    }
}
