import Wire

@testable import CarillonActivityTypes
@testable import CarillonCoreTypes
@testable import CarillonRows

/// Encodes and decodes values without their keys.
extension EventRecord {
    static func decode(value: [UInt8]) -> (record: EventRecord, recent: RecentEvents)? {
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
