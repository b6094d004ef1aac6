import CarillonActivityTypes
import LiveActivity
import Wire

/// Makes channels permanent. Owners then spare them the automatic end, and no setting deletes them.
extension ChannelCatalog {
    func createPermanent(origin: UInt64, app: UInt16, key: Key, policy: StoragePolicy?, _ producer: ChannelProducer) {
        guard let entry = entries[key], entry.state != .failed else {
            return begin(origin: origin, app: app, key: key, policy: policy ?? .mostRecent, producer, marks: .permanent)
        }
        // `create` refuses another policy, and a deletion that was requested or that APNs may have carried out.
        if policy ?? entry.policy == entry.policy {
            if entry.state == .deleting, entry.isDeletionRevocable { restoreLive(key) }
            if entries[key]?.state != .deleting { add(.permanent, to: key) }
        }
        create(origin: origin, app: app, key: key, policy: policy ?? entry.policy, producer)
    }

    /// Stores further marks of a name. A repeated request costs no write.
    func add(_ marks: ChannelMarks, to key: Key) {
        guard var entry = entries[key], !entry.marks.isSuperset(of: marks) else { return }
        entry.marks.formUnion(marks)
        entries[key] = entry
        effects.append(.write(key, entry.row))
        effects.append(.changed(key))
    }
}
