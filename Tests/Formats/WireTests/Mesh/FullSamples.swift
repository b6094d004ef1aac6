import LiveActivity
import Wire

/// Every mesh message with every optional field set and no field zero, so that a misplaced field changes the bytes.
/// A message whose fields exclude each other has several samples.
///
/// `record_mesh.sh` compiles this file with a release's own code, and leaves out each line that is marked with a
/// later mesh version. Releases have recorded these values, so add to them and change none.
enum FullSamples {
    static let alpha = NodeID(high: 0x0102_0304_0506_0708, low: 0x090a_0b0c_0d0e_0f10)
    static let beta = NodeID(high: 0x1112_1314_1516_1718, low: 0x191a_1b1c_1d1e_1f20)
    static let cluster = NodeID(high: 0x2122_2324_2526_2728, low: 0x292a_2b2c_2d2e_2f30)

    static func header(minor: UInt8) -> MeshHeader {
        var header = MeshHeader(
            minor: minor, cluster: cluster, sender: alpha, generation: 31, target: beta, targetGeneration: 32)
        (header.release, header.roomMebibytes, header.outlineDigest) = (ProgramVersion(1, 2, 3), 33, 34)
        return header
    }

    /// Each sample's frame, after its name.
    static func frames(minor: UInt8) -> [(name: String, bytes: [UInt8])] {
        let header = header(minor: minor)
        let dataFrames = data.map { name, message in
            var writer = DataFrameWriter(header)
            _ = writer.append(message)
            return (name, writer.bytes)
        }
        return control.map { ($0.name, MeshFrame.encode($0.message, header)) } + dataFrames
    }

    // MARK: Control plane

    static let control: [(name: String, message: ControlMessage)] =
        membership.map { ($0, .membership($1)) } + consensus.map { ($0, .consensus($1)) }
        + coordination.map { ($0, .coordination($1)) }

    private static let incarnation = Incarnation(generation: 35, counter: 36)
    private static let member = {
        var member = Member(
            id: alpha, incarnation: incarnation, name: "node-1", zone: "a", weight: 150, control: "tcp://a:1",
            data: "tcp://a:2", producers: "tcp://a:3", minor: 7, isDraining: true, isCutOff: true)
        (member.disk, member.isStranded, member.isDuplicate, member.mark) = (.failing, true, true, 37)
        return member
    }()
    private static let gossip = Gossip(
        updates: [.alive(member), .verdict(.suspect, node: beta, incarnation: incarnation, by: alpha)], stateIndex: 38,
        wallMilliseconds: 39, health: 2)

    private static let membership: [(String, MembershipMessage)] = [
        ("ping", .ping(sequence: 1, gossip)),
        ("ack", .ack(sequence: 1, gossip)),
        ("ping-request", .pingRequest(sequence: 1, node: beta, gossip)),
        ("nack", .nack(sequence: 1)),
        ("gossip", .gossip(gossip)),
        ("exchange", .exchange(rows: [MemberRow(member: member, state: .left)], isReply: true, gossip)),
        ("join", .join(clusterName: "score", member)),
        ("refused", .refused(code: .nameTaken, detail: "node-1 is running")),
        ("leave", .leave(incarnation)),
        ("wrong-generation", .wrongGeneration(member)),
    ]

    private static let voters = VoterSet(voters: [alpha, beta], learners: [cluster])
    private static let entry = LogEntry(term: 3, index: 3, kind: .command, payload: [6, 7])

    private static let consensus: [(String, ConsensusMessage)] = [
        ("vote-request", .voteRequest(term: 4, lastIndex: 2, lastTerm: 3, isTrial: true, isTransfer: true)),
        ("vote", .vote(term: 4, isGranted: true, isTrial: true)),
        ("append", .append(term: 4, previousIndex: 2, previousTerm: 3, entries: [entry], committed: 1, round: 5)),
        ("appended", .appended(term: 4, matched: 2, isRejected: true, hint: 3, round: 5)),
        ("snapshot", .snapshot(term: 4, index: 2, lastTerm: 3, voters: voters, offset: 5, bytes: [6], isLast: true)),
        ("snapshot-taken", .snapshotTaken(term: 4, index: 2, offset: 3)),
        ("transfer", .transfer(term: 4)),
    ]

    private static let bootstrap = BootstrapConfiguration(
        cluster: cluster, name: "score", shardSeed: [1, 2],
        voters: [BootstrapConfiguration.Voter(id: alpha, name: "node-1")])
    private static let shares = [BudgetShare(app: "shop", parts: 40)]
    private static let demand = BudgetDemand(
        appliedRequest: 41, held: shares, wanted: [BudgetShare(app: "ride", parts: 42)])
    private static let shards = [Progress.ShardEpoch(shard: 43, epoch: 44)]
    private static let progress = Progress(
        active: shards, synced: [Progress.ShardMember(shard: 45, epoch: 46, member: beta)],
        released: [Progress.ShardEpoch(shard: 47, epoch: 48)])
    private static let outline = SettingsOutline(["app.shop": "a"]).reloading(SettingsOutline(["app.ride": "b"]))
    private static let sender = ChannelSender()  // Since 2.11
    private static let name: [UInt8] = [1, 1, 1, 0x61, 1, 0x62]

    private static let coordination: [(String, CoordinationMessage)] = [
        ("charter", .bootstrapConfig(bootstrap)),
        ("lease-request", .leaseRequest(request: 1, member, wallMilliseconds: 2, isProven: true, demand: demand)),
        ("lease", .lease(request: 1, term: 2, milliseconds: 3, index: 4, shares: shares)),
        ("lease-refused", .leaseRefused(request: 1, term: 2, .removed)),
        ("not-coordinator", .notCoordinator(request: 1, coordinator: beta)),
        ("progress", .progress(progress)),
        ("hand-over", .handoff(term: 1, shards)),
        ("accept-loss", .acceptLoss(term: 1, shards)),
        ("waiting", .waiting(shards)),
        ("served", .served(shards)),
        ("outline", .outline(outline, wantsReply: true)),
        ("directory-asked", .directoryAsked),
        ("directory-known", .directoryKnown(incarnation, .restored)),
        ("channel-lost", .channelLost(name: name)),
        ("channel-over", .channelOver(name: name)),
        ("channel-wanted", .channelWanted(name: name, storesMessage: true, producer: [2], channelsMax: 3, rank: 4)),
        ("channel-unwanted", .channelUnwanted(name: name)),
        ("channel-sender", .channelSender(name: name, sender.next(.ending, activity: [5]))),  // Since 2.11
        ("channel-free", .channelSender(name: name, sender.next(.free, activity: [], endedAt: 6))),  // Since 2.11
        ("token-used", .tokenUsed(kind: 3, app: "shop", address: [1, 2])),
        ("token-refused", .tokenRefused(kind: 3, app: "shop", address: [1, 2], fault: 1)),
    ]

    // MARK: Data plane

    static let data: [(name: String, message: DataMessage)] =
        replication.map { ($0, .replication($1)) } + [
            ("forward", forward(.frames([[1], [2, 3]]))),
            ("forward-part", forward(.frames([[1], [2, 3]]), part: 7)),
            ("forward-event-update", forward(event: .update) { _, _ in }),
            ("forward-event-both", forward(event: .update, toBothTargets)),
            ("forward-event-start", forward(event: .start, asStart)),
            ("forward-event-put", forward(event: .update, asPut)),
            ("forward-event-options", forward(event: .update, withOptions)),  // Since 2.11
            ("forward-event-end", forward(event: .end, asPut)),
            ("forwarded", .forwarded(Forwarded(request: 1, session: 2, isResponse: true, frames: [[3], [4, 5]]))),
        ]

    private static func version(_ count: UInt64) -> ShardVersion { ShardVersion(epoch: 49, count: count) }

    private static let rows = [ShardRow(kind: 1, key: [2, 3], version: version(9), value: [4, 5])]
    private static let section = ReplicationSection(
        shard: 1, version: version(9), previous: version(8), purge: version(2), rows: rows)
    private static let piece = RowsPiece(
        shard: 1, epoch: 50, from: version(8), to: version(9), base: version(3), isWhole: true, piece: 4, isLast: true,
        purge: version(2), rows: rows)

    private static let replication: [(String, ReplicationMessage)] = [
        ("copies", .copies(stream: 1, sections: [section])),
        ("copied", .copied(stream: 1, refused: [SectionRefusal(shard: 2, watermark: version(3), promised: 4)])),
        ("promise", .promise([PromiseRequest(shard: 1, epoch: 2)])),
        ("promised", .promised([PromiseResponse(shard: 1, epoch: 2, watermark: version(3), isValid: true)])),
        ("rows", .rows(piece)),
        ("rows-taken", .rowsTaken(shard: 1, epoch: 2, piece: 3, to: version(4))),
        ("rows-wanted", .rowsWanted([RowsRequest(shard: 1, epoch: 2, watermark: version(3))])),
        ("digests", .digests([ShardDigest(shard: 1, watermark: version(2), count: 3, hash: 4)])),
        ("link-asked", .linkAsked(number: 1, padding: [2, 3])),
        ("link-heard", .linkHeard(number: 1, padding: [2, 3], registry: version(4))),
        ("partition", .partition(shard: 1, wantsRelay: true, body: [2, 3])),
    ]

    // MARK: Forwarded events

    private static func forward(_ content: Forward.Content, part: UInt16? = nil) -> DataMessage {
        var forward = Forward(request: 51, hops: 1, user: [0x75], session: 52, content: content)
        (forward.part, forward.heldMilliseconds) = (part, 53)
        forward.routedAtIndex = 54  // Since 2.10
        return .forward(forward)
    }

    private static func forward(event: EventKind, _ change: (inout Publish, inout Inspection) -> Void) -> DataMessage {
        var publish = Publish(
            sequence: 55, target: target(.activity), id: EventID("goal-1")!, payload: payload, event: event,
            important: true, priority: 5, revision: 56, notBeforeMilliseconds: 57, expiresAtMilliseconds: 58,
            receipts: true, user: "ann", device: "phone", fallback: true, begin: true, conflate: true, noStore: true,
            lifecycle: lifecycle)
        var entry = TimelineEntry(
            atMilliseconds: 59, payload: payload, priority: 5, fallback: true, lifecycle: lifecycle)
        entry.alertID = "gate"
        (publish.replace, publish.timeline) = (true, [entry])
        let layout = PayloadLayout(
            stampOffset: 8, stampLength: 1, stampInsertion: .beforeMembers, alertOffset: 10, alertLength: 3)
        var inspection = Inspection(event: event, layout: layout, attributesType: [0x53], followsChannel: true)
        change(&publish, &inspection)
        return forward(.event(publish, inspection))
    }

    private static let payload = Array(#"{"aps":{"event":"update"}}"#.utf8)
    private static let audience = Audience(
        topics: ["team"], users: ["bob"], devices: [Audience.Device(user: "cy", device: "tablet")],
        channelStorage: .mostRecent)
    private static let lifecycle = {
        var options = LifecycleOptions(
            staleAfterSeconds: 60, dismissAfterSeconds: 61, endAfterIdleSeconds: 62, startExpirationSeconds: 63)
        options.isStaleFromEvent = true
        return options
    }()

    private static func target(_ kind: Key.Kind) -> Target {
        Target(app: "shop", kind: kind, name: "match/7", instance: 2)!
    }

    private static func toBothTargets(_ publish: inout Publish, _: inout Inspection) {
        (publish.target, publish.activity) = (target(.channel), target(.activity))
    }

    private static func asStart(_ publish: inout Publish, _ inspection: inout Inspection) {
        publish.audience = audience
        inspection.alerts = [LocalizedStart.Alert(language: "de", json: Array("{}".utf8))]
    }

    private static func asPut(_ publish: inout Publish, _: inout Inspection) {
        var digest = PutDigest()
        (digest.content, digest.run, digest.alert, digest.alertID) = (64, 65, 66, 67)
        (digest.audience, digest.attributes, digest.attributesType) = (68, 69, 70)
        (digest.hasID, digest.hasClockRevision) = (true, true)
        (digest.hasBlankAlert, digest.ignoresNestedKey, digest.allowsReopen) = (true, true, true)  // Since 2.9
        digest.otherSpelling = PutDigest.Spelling(content: 71, alert: 72)  // Since 2.10
        publish.put = PutCall(digest: digest, start: payload, attributesType: [0x53])
        publish.audience = audience
    }

    private static func withOptions(_ publish: inout Publish, _ inspection: inout Inspection) {
        asPut(&publish, &inspection)
        var digest = PutDigest()  // Since 2.11
        (digest.options.channel, digest.options.startAtMilliseconds) = ([7], 1_800_000_000_000)  // Since 2.11
        (digest.options.minIntervalSeconds, digest.options.hasNotification) = (8, true)  // Since 2.11
        publish.put = PutCall(digest: digest, start: payload, attributesType: [0x53])  // Since 2.11
    }
}
