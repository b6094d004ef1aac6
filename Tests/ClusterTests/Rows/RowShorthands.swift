import Wire

@testable import Activities
@testable import CoreTypes

/// Tests speak of a row's kind, key and value, and do not mind that these are copies.
extension ShardWrite {
    init(shard: UInt16, kind: UInt8, key: [UInt8], value: [UInt8]?) {
        self.init(shard: shard, RowContent(kind: kind, key: key, value: value))
    }

    var kind: UInt8 { content.kind }
    var key: [UInt8] { content.key }
    var value: [UInt8]? { content.value }
}

extension ShardRow {
    var kind: UInt8 { content.kind }
    var key: [UInt8] { content.key }
    var value: [UInt8]? { content.value }
}

extension Record {
    static func decode(value: [UInt8]) -> (record: Record, recent: RecentEvents)? {
        decode(RowContent(kind: StoredKind.record.rawValue, key: [1, 2, 3], value: value))
    }

    func value(recent: RecentEvents) -> [UInt8] {
        var (record, recent) = (self, recent)
        return record.moveIntoRow(.record, key: [4, 5], recent: &recent).value!
    }
}

extension TokenRow {
    init?(bytes: [UInt8]) { self.init(RowContent(kind: StoredKind.token.rawValue, key: [1, 2, 3], value: bytes)) }
}
