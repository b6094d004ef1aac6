import Codes
import Wire

/// Answers `get` and `status`. Like acknowledgements, answers wait for the commit, so that callers never see state that
/// a crash could undo.
extension OwnerCore {
    func get(_ origin: UInt64, _ key: Key, _ instance: UInt32?) {
        guard let name = names[key], let record = name.newest?.record,
            instance == nil || instance == record.instance
        else { return refuseUnknown(origin, key) }
        let current = name.standing?.record ?? record
        let answer = StateAnswer(
            key: name.instanceKey, record: current,
            outcome: name.recent.outcome(ofSequence: current.version.sequence) ?? .unknown)
        afterWrites(of: name, .reply(origin: origin, .state(answer)))
    }

    func status(_ origin: UInt64, _ eventID: [UInt8], _ key: Key?, _ instance: UInt32?) {
        guard let name = find(eventID, key), let answer = name.status(of: eventID, instance: instance) else {
            return refuseUnknown(
                origin, key, "no such event among the last 16 of its key")
        }
        // Without a key `handle` could not tell the shard.
        guard !gate.isStuck(name.shard) else { return refuseStuck(origin) }
        afterWrites(of: name, .reply(origin: origin, .status(answer)))
    }

    /// Refuses a request as unknown, or as moved if this node does not own the key's shard.
    func refuseUnknown(_ origin: UInt64, _ key: Key?, _ detail: String = "") {
        if let key, !serves(shard(of: key)) { return refuseMoved(origin) }
        refuse(origin, .unknownKey, detail)
    }

    private func find(_ eventID: [UInt8], _ key: Key?) -> Name? {
        guard !eventID.isEmpty else { return nil }
        if let key { return names[key] }
        return names.slots.lazy.compactMap(\.self).first { $0.recent.find(id: eventID) != nil }
    }
}
