package import CarillonCoreTypes
package import Wire

/// Tests speak of a row's kind, key and value, and do not mind that these are copies.
extension ShardWrite {
    package init(shard: UInt16, kind: UInt8, key: [UInt8], value: [UInt8]?) {
        self.init(shard: shard, RowContent(kind: kind, key: key, value: value))
    }

    package var kind: UInt8 { content.kind }
    package var key: [UInt8] { content.key }
    package var value: [UInt8]? { content.value }
}

extension ShardRow {
    package var kind: UInt8 { content.kind }
    package var key: [UInt8] { content.key }
    package var value: [UInt8]? { content.value }
}
