import Wire

/// The changes that an owner makes while it transfers rows to a member, which follow the transfer. A second transfer
/// would fall behind continuing writes too, and so is only for more changes than fit here.
struct ChangeBacklog {
    private static let bytesMax: Int = 2 << 20

    private var sections: [ReplicationSection] = []
    private var byteCount: Int = 0

    mutating func append(_ section: ReplicationSection) {
        byteCount += section.messageBytes
        if byteCount <= Self.bytesMax { sections.append(section) } else { sections = [] }
    }

    /// All changes between the two versions; nil if some are missing, or there are none.
    func changes(after first: ShardVersion, upTo last: ShardVersion) -> [ReplicationSection]? {
        sections.first?.previous == first && sections.last?.version == last ? sections : nil
    }
}

extension ReplicationSection {
    /// Its approximate size in a message.
    var messageBytes: Int { rows.reduce(40) { $0 + $1.content.storage.count + 16 } }
}
