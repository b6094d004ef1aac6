import CarillonCoreFixtures
import CarillonPrimitives
import Codes
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCards
@testable import CarillonCluster
@testable import CarillonConsensus
@testable import CarillonCoreTypes
@testable import CarillonDevices
@testable import CarillonOperations
@testable import CarillonReplication
@testable import CarillonRows

/// Rows that another version of the program has written.
@Suite struct StoredLayoutTests {
    private static let now = Moment(wallMilliseconds: 1_800_000_000_000, bootMilliseconds: 1_000_000)

    /// Starts a node with these rows: why it refuses, or nil, the faults of rows that it leaves out, and whether it
    /// writes anything.
    private func start(_ rows: [StoreWrite]) -> (refusal: Fault?, leftOut: [Fault], writes: Bool) {
        let core = NodeCore(
            settings: NodeCoreSettings(core: OwnerSettings(apps: ["cricket"]), clusterName: "test", voters: ["n1"]),
            description: NodeDescription(name: "n1", control: "tcp://n1:1", data: "tcp://n1:2", producers: ""),
            random: 1)
        for row in rows { core.restore(kind: row.kind.rawValue, key: row.key, value: row.value ?? []) }
        var effects: [NodeEffect] = []
        let random = (0..<64).map { UInt8($0) }
        let faults = core.finishRestore(randomBytes: random, now: Self.now)
        core.endTurn(now: Self.now)
        core.takeEffects(into: &effects)
        let writes = effects.contains { if case .store = $0 { true } else { false } }
        return core.id == nil ? (faults.first, [], writes) : (nil, faults, writes)
    }

    @Test func aRowOfAnotherFormNeedsAnotherLayout() throws {
        try StoredRows.writeNew(StoredLayout.number)
        let isKnown = try StoredRows.lines == StoredRows.known(StoredLayout.number)
        #expect(
            isKnown,
            """
            Rows have another form than layout \(StoredLayout.number) has on disks out there. Raise \
            StoredLayout.number, run this test once with CARILLON_WRITE_GOLDEN=1, and leave the rows of before.
            """)
        let kinds = Set(StoredRows.all.map(\.row.kind))
        #expect(kinds == Set(StoredKind.allCases).subtracting([.channel]), "channels are rows of the log's state")
    }

    @Test func theRowsOfAllLayoutsSinceTheOldestAreRead() throws {
        for layout in StoredLayout.oldest...StoredLayout.number {
            let rows = try StoredRows.known(layout).map { try #require(StoredRows.row($0), "\($0)") }
            let (refusal, leftOut, writes) = start(rows)
            #expect(refusal == nil && leftOut.isEmpty && writes, "\(layout)")
            for row in rows where row.kind.rawValue < StoredKind.node.rawValue {
                let shard = try #require(StoredShard.shard(ofKey: row.key))
                let stored = try #require(StoredShard.row(kind: row.kind, key: row.key, value: row.value ?? []))
                let (key, value) = (stored.key, stored.value)
                #expect(value.map { isRead(row.kind, shard, key, $0) } ?? true, "\(layout), \(row.kind)")
            }
        }
    }

    private func isRead(_ kind: StoredKind, _ shard: UInt16, _ key: [UInt8], _ value: [UInt8]) -> Bool {
        let apps = StoredRows.apps
        var splits = StagedSplits()
        return switch kind {
        case .record, .beside: EventRecord.decode(RowContent(kind: kind.rawValue, key: key, value: value)) != nil
        case .intent: SmallRows.decodeIntent(value) != nil
        case .timeline: StoredTimeline(stored: value[...])?.pending.count == 1
        case .openings: Openings(stored: value[...])?.all.count == 1
        case .alerts: KnownAlerts(stored: value[...])?.all.count == 1
        case .runs: RunRecord(stored: value[...])?.instance == 2
        case .channelOrigin: SmallRows.decodeOrigin(value) == 1_000
        case .settlement: SmallRows.decodeSettlement(value) != nil
        case .token:
            TokenRow(RowContent(kind: kind.rawValue, key: key, value: value)) != nil
                && TokenRow.destination(key: key, apps: apps) != nil
        case .behind:
            TokenRow.destination(key: key, apps: apps) != nil
                && (value.count < 2 || RejectionRecord(bytes: value) != nil || UnalertedRow(bytes: value) != nil)
        case .deviceProfile: DeviceProfile.decode(RowContent(kind: kind.rawValue, key: key, value: value)) != nil
        case .signOut, .erasure: SignOut.decode(RowContent(kind: kind.rawValue, key: key, value: value)) != nil
        case .deviceToken: DeviceRows.decodeToken(key: key, value: value, apps: apps) != nil
        case .start: DeviceStartRows.decodeStart(key: key, value: value) != nil
        case .startTimes: DeviceStartRows.decodeTimes(shard, key: key, value: value, apps: apps) != nil
        case .activityChannel: ActivityChannelRow(value) != nil
        case .split: splits.add(RowContent(kind: kind.rawValue, key: key, value: value), in: shard, apps: apps)
        case .startPlan:
            switch StartRowKey(key)?.part {
            case .anchor, .request: StartRequestRow(value)?.record != nil
            case .names: StartPageRows.decodeNames(value)?.count == 2
            case .states: StartPageRows.decodeStates(value)?.states.map(\.state) == [.channel, .refused]
            case .formerStart: StartRowKey(key).flatMap { FormerStart($0, value: value) } != nil
            case .fallback: UnsentFallback(value) != nil
            case nil: false
            }
        default: false
        }
    }

    /// The row in the form of a later version, as whole as that version has written it.
    private func later(_ row: StoreWrite) -> StoreWrite {
        guard var value = row.value else { return row }
        let hasChecksum = row.kind != .node && row.kind != .charter
        if hasChecksum { value.removeLast(4) }
        // Every form but that of a shard's rows begins with its version: there it is whether there is a value.
        value[row.kind.rawValue < StoredKind.node.rawValue ? 16 : 0] = 99
        if hasChecksum {
            let checksum = Checksum.crc32c(row.key, value[...])
            value += (0..<4).map { UInt8(truncatingIfNeeded: checksum >> (24 - 8 * $0)) }
        }
        return StoreWrite(kind: row.kind, key: row.key, value: value)
    }

    @Test func aStartRefusesRowsOfALaterFormAndWritesNothing() throws {
        let rows = StoredRows.all.map(\.row)
        for place in rows.indices {
            var changed = rows
            changed[place] = later(rows[place])
            let (refusal, _, writes) = start(changed)
            #expect(refusal?.code == .storageNewer && !writes, "\(rows[place].kind)")
            var recovery = ClusterRecovery()
            for row in changed { recovery.restore(kind: row.kind.rawValue, key: row.key, value: row.value ?? []) }
            let isOfLog = rows[place].kind.rawValue >= StoredKind.node.rawValue && rows[place].kind != .shardState
            let fault = fault(of: recovery)
            #expect(fault?.code == .storageNewer || !isOfLog, "\(rows[place].kind)")
        }
    }

    private func fault(of recovery: ClusterRecovery) -> Fault? {
        do throws(Fault) {
            _ = try recovery.plan()
            return nil
        } catch { return error }
    }

    @Test func theClusterStateInsideOfASnapshotCountsAsWell() throws {
        let rows = StoredRows.all.map(\.row)
        let place = try #require(rows.firstIndex { $0.kind == .logSnapshot })
        let value = try #require(rows[place].value)
        var snapshot = try #require(ConsensusRows.readSnapshot(key: rows[place].key, value: value))
        snapshot.state[0] = 99
        var changed = rows
        changed[place] = ConsensusRows.write(snapshot)
        let (refusal, _, writes) = start(changed)
        #expect(refusal?.code == .storageNewer && !writes)
    }

    @Test func whatTheDiskHasSpoiltIsLeftOutAsEver() {
        let rows = StoredRows.all.map(\.row)
        for place in rows.indices where ![.node, .charter].contains(rows[place].kind) {
            var (changed, value) = (rows, rows[place].value ?? [])
            value[0] ^= 1
            changed[place] = StoreWrite(kind: rows[place].kind, key: rows[place].key, value: value)
            let (refusal, leftOut, writes) = start(changed)
            #expect(refusal == nil && leftOut.map(\.code) == [.rowUnreadable] && writes, "\(rows[place].kind)")
        }
    }

    @Test func aKindThatNobodyKnowsHereKeepsTheNodeFromStarting() {
        let core = NodeCore(
            settings: NodeCoreSettings(core: OwnerSettings(apps: []), clusterName: "test", voters: ["n1"]),
            description: NodeDescription(name: "n1", control: "tcp://n1:1", data: "tcp://n1:2", producers: ""),
            random: 1)
        core.restore(kind: 200, key: [1], value: [2])
        let faults = core.finishRestore(randomBytes: [UInt8](repeating: 1, count: 64), now: Self.now)
        #expect(faults.map(\.code) == [.storageNewer] && core.id == nil)
    }
}
