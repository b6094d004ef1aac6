import CarillonActivityTypes
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity

/// Chooses the update whose state a start carries instead of its own. It only reads.
struct CarriedState {
    let context: OwnerContext
    let keyState: KeyState

    private var now: Moment { context.now }

    /// Nil if the starts for these devices carry their own state.
    func update(for choices: [StartChoice]) -> StoredEvent? {
        if let liveUpdate { return liveUpdate }
        let areFirstCards: Bool = choices.allSatisfy { $0.generation == 1 && $0.purpose == .first }
        return areFirstCards ? nil : lastUpdate
    }

    /// Normally the newest update. While that is unreleased, an older one that is still to arrive is used, since it
    /// would otherwise revert the phone's state. The newest then follows as usual.
    private var liveUpdate: StoredEvent? {
        var states: [StoredEvent?] = [
            keyState.newest?.isDue(now: now) == true ? keyState.newest : keyState.participation
        ]
        if keyState.newest?.isReleased == false {
            if keyState.protected?.isReleased == false { states.insert(keyState.protected, at: 0) }
            if let broadcast = keyState.channels(of: keyState.instance).lazy.compactMap(\.underWay).first,
                broadcast.record.timestampSeconds >= keyState.startTimestamp(now: now)
            {
                states.insert(broadcast, at: 0)
            }
        }
        return states.compactMap { $0 }.first(where: mayCarry)
    }

    private func mayCarry(_ state: StoredEvent) -> Bool {
        let isOwnUpdate: Bool = state.record.event == .update && state.record.instance == keyState.instance
        guard isOwnUpdate, !state.isExpired(now: now) else { return false }
        return state.isReleased || context.mayLeave(state.record, keyState)
    }

    /// The activity's current update, even if it has expired, because the start's own state is older still; nil if the
    /// current state is no update.
    private var lastUpdate: StoredEvent? {
        keyState.current.flatMap { $0.record.event == .update && $0.isDue(now: now) ? $0 : nil }
    }
}
