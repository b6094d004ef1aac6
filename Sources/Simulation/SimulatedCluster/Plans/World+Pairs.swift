import CarillonActivityTypes
internal import CarillonCluster
internal import Wire

/// The plan `pairs`: producers of channels publish every event to an activity too. That activity is a `Producer` that
/// makes no events, so all checks treat each half as an event of its own name.
extension World {
    mutating func makePairs() {
        for index in stride(from: 0, to: options.names - 1, by: 2) where index % 3 != 1 {
            producers[index].partner = (index + 1, producers[index + 1].key)
            producers[index + 1].pairedWith = index
        }
    }

    /// The mark of an event's half for the channel or for the activity. Both halves have the same payload.
    func half(_ mark: EventMark, isChannel: Bool) -> EventMark {
        guard !isChannel, let partner = producer(of: mark).partner else { return mark }
        return EventMark(producer: partner.index, instance: mark.instance, number: mark.number)
    }

    /// The mark of the event that a half belongs to, which is also its ID.
    func whole(_ half: EventMark) -> EventMark {
        EventMark(producer: producer(of: half).source, instance: half.instance, number: half.number)
    }

    /// The mark of an event, and that of its second half if it is for two names.
    func halves(_ mark: EventMark) -> [EventMark] {
        producer(of: mark).partner == nil ? [mark] : [mark, half(mark, isChannel: false)]
    }

    /// Remembers which half a core is given when the names have different owners, because its reply does not say.
    func noteHalf(_ input: NodeInput, _ node: SimulatedNode) {
        guard scheme.plan == .pairs, case .request(.publish(let event)) = input else { return }
        node.halves[event.origin] = event.key.kind
    }
}
