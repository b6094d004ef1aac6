package import CarillonActivityTypes
import CarillonCoreTypes
package import CarillonPrimitives
import Wire

/// The stored form of the link between an instance of an activity and the channel that was created for it.
package struct ActivityChannelRow: Hashable {
    /// The end of an instance that a later one has followed, for as long as it is still repeated on the channel.
    package struct End: Hashable {
        fileprivate var recordBytes: [UInt8] = []
        /// When the instance's last start expires.
        package fileprivate(set) var until: WallTime = .zero

        fileprivate init() {}

        package init(_ record: EventRecord, until: WallTime) {
            var record: EventRecord = record
            var none = RecentEvents()
            recordBytes = record.moveIntoRow(.record, key: [], recent: &none).bytes
            self.until = until
        }

        package var record: EventRecord? {
            EventRecord.decode(RowContent(kind: StoredKind.record.rawValue, bytes: recordBytes, keyCount: 0))?.record
        }
    }

    /// The activity's key, encoded as `Key.nameBytes`.
    package var activity: [UInt8] = []
    /// The instance that the channel was created for; 0 once the activity is forgotten.
    package var instance: UInt32 = 0
    /// When the link was created.
    package var createdAt: WallTime = .zero
    package var deleteAt: WallTime?
    package var end: End?

    package init(activity: [UInt8] = [], instance: UInt32 = 0, createdAt: WallTime = .zero, deleteAt: WallTime? = nil) {
        self.activity = activity
        self.instance = instance
        self.createdAt = createdAt
        self.deleteAt = deleteAt
    }

    package var bytes: [UInt8] {
        var copy = self
        return Coder.encode { copy.code(&$0) }
    }

    private mutating func code(_ coder: inout Coder) {
        coder.version(1)
        coder.bytes(&activity, limit: 400)
        coder.field(&instance)
        coder.time(&createdAt)
        coder.optional(&deleteAt, blank: .zero) { $1.time(&$0) }
        guard coder.isReading ? coder.remaining > 0 : end != nil else { return }
        var kept: End = end ?? End()
        coder.time(&kept.until)
        coder.bytes(&kept.recordBytes, limit: Int(UInt16.max))
        coder.require(kept.record != nil)
        end = kept
    }
}

extension ActivityChannelRow {
    package init?(_ bytes: [UInt8]) {
        self.init()
        guard Coder.decode(bytes, { code(&$0) }) else { return nil }
    }
}
