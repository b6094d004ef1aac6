import Codes
import Wire

/// Answers `get` and `status`. Like acknowledgements, answers wait for the commit, so that callers never see state that
/// a crash could undo.
extension OwnerCore {
    mutating func get(_ origin: UInt64, _ key: Key, _ instance: UInt32?, into effects: inout [CoreEffect]) {
        guard let slot = index[key.base], let record = slots[slot].record,
            instance == nil || instance == record.instance
        else { return refuseUnknown(origin, key, into: &effects) }
        let current = standing(slot) ?? record
        let answer = StateAnswer(
            key: slots[slot].instanceKey, record: current,
            outcome: slots[slot].recent.outcome(ofSequence: current.version.sequence) ?? .unknown)
        answerAfterWrites(slots[slot].shard, origin, .state(answer), into: &effects)
    }

    mutating func status(_ origin: UInt64, _ eventID: [UInt8], _ key: Key?, into effects: inout [CoreEffect]) {
        guard let slot = find(eventID, key), let answer = slots[slot].status(of: eventID) else {
            return refuseUnknown(
                origin, key, "no such event among the last 16 of its key", into: &effects)
        }
        answerAfterWrites(slots[slot].shard, origin, .status(answer), into: &effects)
    }

    /// Refuses a request as unknown, or as moved if this node does not own the key's shard.
    mutating func refuseUnknown(
        _ origin: UInt64, _ key: Key?, _ detail: String = "", into effects: inout [CoreEffect]
    ) {
        if let key, !owns(shard(of: key)) { return refuseMoved(origin, into: &effects) }
        refuse(origin, .unknownKey, detail, into: &effects)
    }

    private func find(_ eventID: [UInt8], _ key: Key?) -> Int? {
        guard !eventID.isEmpty else { return nil }
        if let key { return index[key.base] }
        return slots.indices.first { slots[$0].recent.find(id: eventID) != nil }
    }
}
