import CarillonClockLiterals
import CarillonDelivery
import Foundation
import LiveActivity
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCards
@testable import CarillonCluster
@testable import CarillonConsensus
@testable import CarillonCoordination
@testable import CarillonCoreTypes
@testable import CarillonDevices
@testable import CarillonOperations
@testable import CarillonReplication
@testable import CarillonRows

/// One row of each kind that a node stores, with a value in every field, and the same rows as earlier layouts had them:
/// `Golden/rows-N.txt`, a row in a line: name, kind, key and value.
enum StoredRows {
    private static let directory = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
        .appending(path: "Golden")

    private static func file(_ layout: Int) -> URL { directory.appending(path: "rows-\(layout).txt") }

    static func known(_ layout: Int) throws -> [String] {
        let text = try String(contentsOf: file(layout), encoding: .utf8)
        return text.split(separator: "\n").map(String.init)
    }

    /// Writes the rows of a layout that has none yet. Those of an earlier one are what disks out there hold.
    static func writeNew(_ layout: Int) throws {
        guard ProcessInfo.processInfo.environment["CARILLON_WRITE_GOLDEN"] == "1",
            !FileManager.default.fileExists(atPath: file(layout).path)
        else { return }
        try Data(lines.map { $0 + "\n" }.joined().utf8).write(to: file(layout))
    }

    static var lines: [String] {
        all.map { name, row in
            [name, "\(row.kind.rawValue)", text(row.key), text(row.value ?? [])].joined(separator: " ")
        }
    }

    static func row(_ line: String) -> StoreWrite? {
        let parts = line.split(separator: " ", omittingEmptySubsequences: false)
        guard parts.count == 4, let kind = UInt8(parts[1]).flatMap(StoredKind.init(rawValue:)) else { return nil }
        return StoreWrite(kind: kind, key: bytes(parts[2]), value: bytes(parts[3]))
    }

    private static func text(_ bytes: [UInt8]) -> String {
        bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
    }

    private static func bytes(_ text: some StringProtocol) -> [UInt8] {
        let digits = text.utf8.compactMap { Character(UnicodeScalar($0)).hexDigitValue }
        return stride(from: 0, to: digits.count - 1, by: 2).map { UInt8(digits[$0] << 4 | digits[$0 + 1]) }
    }

    // MARK: Samples

    static let apps: [String: UInt16] = ["cricket": 0]
    private static let me = NodeID(high: 1, low: 2)
    private static let other = NodeID(high: 3, low: 4)

    static var all: [(name: String, row: StoreWrite)] { ofNode + ofShards }

    private static var ofNode: [(name: String, row: StoreWrite)] {
        let identity: [UInt8] = [0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 2]
        var record = NodeIdentity(randomBytes: identity[...], wallMilliseconds: 1_000)!
        record.mark()
        let bootstrapConfig = BootstrapConfiguration(
            cluster: other, name: "test", shardSeed: [5, 6], voters: [BootstrapConfiguration.Voter(id: me, name: "n1")])
        var state = ClusterState()
        for commands in commands { _ = state.apply(ClusterCommand.encode([commands])) }
        let snapshot = ConsensusSnapshot(
            index: 7, term: 2, voters: VoterSet(voters: [me], learners: [other]), state: state.encode())
        let entry = LogEntry(term: 2, index: 8, kind: .command, payload: ClusterCommand.encode(commands))
        return [
            ("node", record.write), ("charter", StoreWrite(kind: .charter, key: [], value: bootstrapConfig.encoded())),
            ("ballot", ConsensusRows.write(HardState(term: 3, vote: me, damagedTerm: 1))),
            ("entry", ConsensusRows.write(entry)), ("snapshot", ConsensusRows.write(snapshot)),
        ]
    }

    private static var commands: [ClusterCommand] {
        func member(_ id: NodeID, _ name: String) -> Member {
            var member = Member(
                id: id, incarnation: Incarnation(generation: 9), name: name, zone: "z", weight: 50,
                control: "tcp://h:1", data: "tcp://h:2", producers: "tcp://h:3", minor: 1, isDraining: true,
                isCutOff: true)
            member.disk = .full
            member.mark = 4
            return member
        }
        let entry = ShardEntry(epoch: 1, replicas: [me], learners: [other], former: [me])
        let channel = ChannelEntry(app: 0, policy: .none, state: .intended)
        return [
            .enroll(member(me, "n1")), .enroll(member(other, "n2")), .generation(me, 10), .describe(member(me, "n1")),
            .place([PlacedShard(shard: 1, entry: entry)]), .confirm([Progress.ShardEpoch(shard: 1, epoch: 1)]),
            .channel(key: [1, 2], value: channel.row), .channel(key: [3], value: nil), .remove(other),
        ]
    }

    private static var ofShards: [(name: String, row: StoreWrite)] {
        let name = Array(Key(app: "cricket", kind: .activity, name: "order/1")!.nameBytes)
        let device = DeviceName(app: 0, user: [7], device: [8, 9])
        let token = Destination(kind: .token, app: 0, address: [97, 98])
        let startToken = Destination(kind: .startToken, app: 0, address: [99])
        var row = TokenRow(activity: name, instance: 2, registeredAtMilliseconds: 5, user: [7], device: [8, 9])
        row.fault = .wrongTopic
        let start = DeviceStart(name: device, instance: 2, state: .pending, sinceMilliseconds: 6, reason: "why")
        let rejection = RejectionRecord(fault: .wrongTopic, appChecksum: 7, sinceMilliseconds: 8)
        let alert = RowContent(kind: StoredKind.record.rawValue, key: [1], value: record(.update))
        let unalerted = UnalertedRow(EventRecord.decode(alert)!.record, wasServed: true, protectedIn: 3)
        var traits = DeviceTraits()
        (traits.osVersion, traits.language) = ([49], [100])
        let profile = DeviceProfile(traits: traits, topics: [[1], [2, 3]], updatedAtMilliseconds: 4)
            .row(of: device, app: "cricket")
        let signOut = SignOut(stopsUpTo: 6, endsUpTo: 5).row(of: device, app: "cricket")
        let rows: [(String, StoredKind, [UInt8], [UInt8]?)] = [
            ("record", .record, name, record(.update)), ("record-start", .record, name, record(.start)),
            ("beside", .beside, name, record(.end)),
            ("intent", .intent, name, SmallRows.encodeIntent(originalSequence: 4)),
            ("settlement", .settlement, name, SmallRows.encodeSettlement(recent)),
            ("token", .token, TokenRow.key(token, app: "cricket"), row.bytes),
            ("behind", .behind, TokenRow.key(token, app: "cricket"), []),
            (
                "device-token", .deviceToken, DeviceRows.tokenKey(device, app: "cricket", .startToken, [65]),
                DeviceRows.tokenValue(
                    DeviceToken(
                        destination: startToken, attributesType: [65], registeredAtMilliseconds: 3,
                        fault: .wrongEnvironment))
            ),
            ("start", .start, DeviceStartRows.startKey(name, device), DeviceStartRows.startValue(start)),
            (
                "start-times", .startTimes, DeviceStartRows.timesKey(device, app: "cricket"),
                DeviceStartRows.timesValue([StartTime(shard: 1, milliseconds: 9, producer: 11)])
            ),
            (
                "doubt", .behind, TokenRow.key(Destination(kind: .token, app: 0, address: [99]), app: "cricket"),
                rejection.bytes
            ),
            (
                "unrung", .behind, TokenRow.key(Destination(kind: .token, app: 0, address: [100]), app: "cricket"),
                unalerted.bytes
            ),
            ("device-profile", .deviceProfile, profile.key, profile.value),
            ("sign-out", .signOut, signOut.key, signOut.value), ("erasure", .erasure, signOut.key, signOut.value),
            ("timeline", .timeline, name, timeline.stored), ("tombstone", .record, name + [0], nil),
            ("channel-origin", .channelOrigin, name, SmallRows.encodeOrigin(1_000)),
            ("openings", .openings, name, Openings([RememberedEvent()]).stored),
            ("alerts", .alerts, name, KnownAlerts([RememberedEvent()]).stored),
            ("runs", .runs, name, RunMemory(instance: 2).record(newestDueAt: 0).stored),
        ]
        var table = ShardTable()
        table.watermark = ShardVersion(epoch: 3, count: 9)
        table.base = ShardVersion(epoch: 2, count: 5)
        table.purge = ShardVersion(epoch: 2, count: 4)
        table.validity = .valid
        let state = StoredShard.key(shard: 1)
        var all: [(name: String, row: StoreWrite)] = []
        for (label, kind, rowKey, value) in rows + ofStarts(name, device) {
            let row = RowContent(kind: kind.rawValue, key: rowKey, value: value)
            all.append((label, StoredShard.write(row, as: kind, version: ShardVersion(epoch: 3, count: 8), shard: 1)))
        }
        let stored = StoredShard.state(promised: 3, table: table, key: state)
        all.append(("shard-state", StoreWrite(kind: .shardState, key: state, value: stored)))
        return all
            + ofSplit(name).map { label, row in
                (label, StoredShard.write(row, as: .split, version: ShardVersion(epoch: 3, count: 8), shard: 1))
            }
    }

    private static func ofSplit(_ name: [UInt8]) -> [(String, RowContent)] {
        let position = Version(epoch: 3, sequence: 4)
        func row(_ part: SplitRowKey.Part, _ fields: (inout Coder) -> Void) -> RowContent {
            let key = SplitRowKey(part: part, position: position, name: name)
            return RowContent(kind: StoredKind.split.rawValue, key: key.bytes, value: SplitRowKey.value(fields))
        }
        let start = EventRecord.decode(RowContent(kind: StoredKind.record.rawValue, key: [1], value: record(.start)))!
        var change = ActivityChange(.event, start.record, targets: StartTargets(topics: [[1]]), channelsMax: 6)
        change.position = position
        var split = AudienceSplit(id: 9, shards: [5, 4_095], residents: [7, 8])
        var progress = SplitProgress(position: position, isOver: true)
        return [
            ("split-layout", row(.layout) { split.code(&$0) }),
            ("split-progress", row(.progress) { progress.code(&$0) }),
            ("split-change", row(.change) { change.code(&$0) }),
        ]
    }

    private static func ofStarts(_ name: [UInt8], _ device: DeviceName) -> [(String, StoredKind, [UInt8], [UInt8]?)] {
        func key(_ part: StartRowKey.Part) -> [UInt8] {
            StartRowKey(activity: name, plan: 5, part: part, number: 4).bytes
        }
        let start = EventRecord.decode(RowContent(kind: StoredKind.record.rawValue, key: [1], value: record(.start)))!
            .record
        var targets = StartTargets(
            topics: [[1], [2, 3]], recipients: [StartTargets.Recipient(user: [7], device: [8])])
        targets.alerts = [StartTargets.Alert(language: [100], json: [123, 125])]
        let anchor = StartRequestRow(start, targets, .failed(reason: "why"), channelsMax: 6)
        targets.channelStorage = .none
        let request = StartRequestRow(start, targets, .accepted, channelsMax: .max)
        var ledger = StartLedger(app: 0, instance: 2)
        device.withParts { first, second in
            ledger.append(user: first, device: second, .init(state: .channel, marks: [.sent, .onChannel], since: 9))
            ledger.append(user: second, device: first, .init(state: .refused, marks: .ofTopic, reason: "why", since: 8))
        }
        let channel = Array(Key(app: "cricket", kind: .channel, name: "auto/order/1/5")!.nameBytes)
        let binding = ActivityChannelRow(activity: name, instance: 2, createdAt: 3, deleteAt: 4)
        return [
            ("start-anchor", .startPlan, key(.anchor), anchor.bytes),
            ("start-request", .startPlan, key(.request), request.bytes),
            ("start-names", .startPlan, key(.names), StartPageRows.encodeNames(0..<2, of: ledger)),
            ("start-states", .startPlan, key(.states), StartPageRows.encodeStates(0..<2, of: ledger)),
            ("activity-channel", .activityChannel, channel, binding.bytes),
        ]
    }

    private static var timeline: StoredTimeline {
        var (timeline, past) = (StoredTimeline(), StoredTimeline.Past())
        (past.at, past.handledAt, past.hasAlert, past.result) = (6, 7, true, .alertLate)
        (timeline.eventID, timeline.producer, timeline.acceptedAt, timeline.past) = ([2, 3], [4], 5, [past])
        let options = LifecycleOptions(staleAfterSeconds: 9)
        timeline.pending = [TimelineEntry(atMilliseconds: 8, payload: [123, 125], fallback: true, lifecycle: options)]
        return timeline
    }

    private static var recent: RecentEvents {
        var recent = RecentEvents()
        recent.append(id: [1, 2], sequence: 3, instance: 2)
        recent.settle(3, .failed(reason: "BadTopic"))
        recent.append(id: [2, 3], sequence: 4, instance: 2)
        return recent
    }

    private static func record(_ event: EventKind) -> [UInt8] {
        let audience = StartAudience(user: [7], device: [8], attributesType: [65], followsChannel: true, fallback: true)
        let fields = EventRecordFields(
            version: Version(epoch: 2, sequence: 4), originalSequence: 4, instance: 2, timestampSeconds: 1_800_000_000,
            event: event,
            important: true, priority: 5, revision: 6, notBeforeMilliseconds: 7,
            expiresAtMilliseconds: 8, acceptedAtMilliseconds: 9, eventID: [2, 3], producer: [4],
            audience: event == .start ? audience.packed : [],
            layout: PayloadLayout(
                stampOffset: 1, stampLength: 1, stampInsertion: .replace, alertOffset: 2, alertLength: 1),
            payload: [123, 48, 49, 125])
        var (stored, recent) = (EventRecord(fields), Self.recent)
        return stored.moveIntoRow(.record, key: [1], recent: &recent).value!
    }
}
