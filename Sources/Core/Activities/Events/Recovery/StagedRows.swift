import CarillonActivityTypes
package import CarillonCoreTypes
package import CarillonDelivery
package import CarillonPrimitives
package import CarillonRows
package import Wire

/// Rows that can be applied only after all records are loaded, each with the shard it came from.
package struct StagedRows: Sendable {
    var besides: [(shard: UInt16, key: [UInt8], record: EventRecord)] = []
    var intents: [(shard: UInt16, key: [UInt8], originalSequence: UInt64)] = []
    var settlements: [(shard: UInt16, key: [UInt8], outcomes: [(sequence: UInt64, outcome: EventOutcome)])] = []
    var timelines: [(shard: UInt16, row: RowContent)] = []
    /// Pass these to `Retention.forgetIfOfFormerChannel` once their keys are loaded.
    package private(set) var origins: [(shard: UInt16, key: [UInt8], time: WallTime)] = []
    var openings: [(shard: UInt16, row: RowContent)] = []
    var alerts: [(shard: UInt16, row: RowContent)] = []
    var runs: [(shard: UInt16, row: RowContent)] = []
    var tokens: [(shard: UInt16, destination: Destination, row: TokenRow)] = []
    var behind: [(shard: UInt16, destination: Destination)] = []
    package var unalerted: [UInt16: [Destination: UnalertedRow]] = [:]
    var rejectionRecords: [Destination: RejectionRecord] = [:]

    package init() {}

    /// Decodes a row and keeps it for later. Returns false if it is corrupt, of an unknown app or of another kind.
    package mutating func add(_ stored: RowContent, _ kind: StoredKind, in shard: UInt16, apps: [String: UInt16])
        -> Bool
    {
        var key: [UInt8] { stored.key }
        var value: [UInt8] { stored.value ?? [] }
        switch kind {
        case .beside:
            guard let record = EventRecord.decode(stored)?.record else { return false }
            besides.append((shard, key, record))
        case .intent:
            guard let originalSequence = SmallRows.decodeIntent(value) else { return false }
            intents.append((shard, key, originalSequence))
        case .settlement:
            guard let outcomes = SmallRows.decodeSettlement(value) else { return false }
            settlements.append((shard, key, outcomes))
        case .timeline:
            guard StoredTimeline(stored: value[...]) != nil else { return false }
            timelines.append((shard, stored))
        case .openings:
            guard Openings(stored: value[...]) != nil else { return false }
            openings.append((shard, stored))
        case .alerts:
            guard KnownAlerts(stored: value[...]) != nil else { return false }
            alerts.append((shard, stored))
        case .runs:
            guard RunRecord(stored: value[...]) != nil else { return false }
            runs.append((shard, stored))
        case .channelOrigin:
            guard let time = SmallRows.decodeOrigin(value) else { return false }
            origins.append((shard, key, WallTime(milliseconds: time)))
        case .token:
            guard let row = TokenRow(stored), let address = TokenRow.destination(key: key, apps: apps)
            else { return false }
            tokens.append((shard, address.moved(into: stored), row))
        case .behind:
            guard let address = TokenRow.destination(key: key, apps: apps) else {
                return false
            }
            if let rejection = RejectionRecord(bytes: value) {
                rejectionRecords[address] = rejection
            } else {
                behind.append((shard, address))
                if let row = UnalertedRow(bytes: value) { unalerted[shard, default: [:]][address] = row }
            }
        default: return false
        }
        return true
    }
}
