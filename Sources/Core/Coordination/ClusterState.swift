package import CarillonCoreTypes
package import Wire

/// The state that Raft replicates: the members, the placement and the channel catalog.
///
/// Invariants:
/// - Nodes that have applied the same entries have equal states, because invalid commands are ignored alike everywhere.
/// - Members have distinct numbers, and those that were not removed have distinct names.
/// - A removed member stays removed for as long as it is remembered. It is never added to a shard's replicas.
/// - A member's generation, a shard's epoch and `featureLevel` never decrease.
package struct ClusterState: Hashable, Sendable {
    /// Most members at a time.
    package static let membersMax = 1024
    /// Most removed members that are remembered; those with the lowest member numbers are forgotten first.
    package static let removedMax = 1024
    /// The most rows in the channel catalog.
    package static let channelsMax = 200_000
    /// The most bytes in the channel catalog's rows, so that the state always fits into a Raft snapshot.
    package static let channelBytesMax = 48 << 20

    /// All enrolled members, including up to `removedMax` removed ones.
    package private(set) var members: [NodeID: EnrolledMember] = [:]
    /// The owner and replicas of each shard.
    package private(set) var placement = Placement()
    /// The rows of the channel catalog, by the bytes of their key.
    package private(set) var channels: [[UInt8]: [UInt8]] = [:]
    /// The number of named channels. The catalog also has rows for former channels and for apps.
    package var channelCount: Int { channels.keys.count { $0.first == Key.layoutVersion } }
    private var channelBytes = 0
    /// The `EnrolledMember.number` that the next new member gets.
    package private(set) var nextNumber: UInt16 = 1
    /// The cluster's feature level, which limits the rows and messages that nodes may write and send. It is also the
    /// first byte of the encoded state.
    package private(set) var featureLevel: FeatureLevel = .oldest
    /// Whether an admin has paused the moves that only improve the balance or drain a member.
    package private(set) var isPaused: Bool = false
    /// The latest pause of each app that has had one.
    package private(set) var appPauses: [AppPause] = []

    /// The state before the first command.
    package init() {}

    /// The members that were not removed, sorted by member number.
    package var present: [EnrolledMember] {
        members.values.filter { !$0.isRemoved }.sorted { $0.number < $1.number }
    }

    /// The member with this name, unless it was removed.
    package func member(named name: String) -> EnrolledMember? {
        present.first { $0.member.name == name }
    }

    package func pause(of app: String) -> AppPause { appPauses.first { $0.app == app } ?? AppPause(app: app) }

    // MARK: Commands

    /// Applies the commands of one log entry. Every node ignores malformed payloads and inapplicable commands alike.
    package mutating func apply(_ payload: [UInt8]) -> [ClusterChange] {
        var changes: [ClusterChange] = []
        let formerMembers: [NodeID: EnrolledMember] = members
        let formerLevel: FeatureLevel = featureLevel
        for command in ClusterCommand.decode(payload) ?? [] { apply(command, into: &changes) }
        for case .removed(let node) in changes { recordCause(ofRemoving: node) }
        assert(featureLevel >= formerLevel && formerMembers.values.allSatisfy(hasOnlyAdvanced), "the state went back")
        assert(hasDistinctMembers, "two members share a number or a name")
        return changes
    }

    private func hasOnlyAdvanced(_ former: EnrolledMember) -> Bool {
        guard let member = members[former.member.id] else { return true }
        return member.generation >= former.generation && (member.isRemoved || !former.isRemoved)
    }

    private var hasDistinctMembers: Bool {
        Set(members.values.map(\.number)).count == members.count
            && Set(present.map(\.member.name)).count == present.count
    }

    private mutating func apply(_ command: ClusterCommand, into changes: inout [ClusterChange]) {
        switch command {
        case .enroll(let member): enroll(member, into: &changes)
        case .remove(let node): remove(node, into: &changes)
        case .generation(let node, let generation): begin(generation, of: node, into: &changes)
        case .describe(let member): describe(member, into: &changes)
        case .place(let list): place(list, into: &changes)
        case .confirm(let list):
            let confirmed = list.filter { placement.confirm($0.shard, epoch: $0.epoch) }.map(\.shard)
            if !confirmed.isEmpty { changes.append(.confirmed(shards: confirmed)) }
        case .channel(let key, let value): setChannel(key, value, into: &changes)
        case .upgrade(let level): featureLevel = max(featureLevel, level)
        case .override(let node, let value):
            if featureLevel.supports(.placementCommands) { members[node]?.override = value }
        case .pause(let value): isPaused = featureLevel.supports(.placementCommands) && value
        case .pauseApp(let pause):
            guard featureLevel.supports(.incidentCommands) else { return }
            appPauses = appPauses.filter { $0.app != pause.app } + [pause]
        }
    }

    private mutating func enroll(_ member: Member, into changes: inout [ClusterChange]) {
        guard members[member.id] == nil, present.count < Self.membersMax, self.member(named: member.name) == nil,
            let number = takeNumber()
        else { return }
        members[member.id] = EnrolledMember(
            number: number, generation: member.incarnation.generation, member: member)
        changes.append(.enrolled(member.id))
    }

    /// Assigns the next member number, or the lowest free one once all have been used. There are far more numbers than
    /// members, removed ones included.
    private mutating func takeNumber() -> UInt16? {
        guard nextNumber == UInt16.max else {
            defer { nextNumber += 1 }
            return nextNumber
        }
        let taken = Set(members.values.map(\.number))
        return (1..<UInt16.max).first { !taken.contains($0) }
    }

    private mutating func remove(_ node: NodeID, into changes: inout [ClusterChange]) {
        guard members[node].map({ !$0.isRemoved }) ?? false else { return }
        members[node]?.isRemoved = true
        let removed = members.filter { $0.value.isRemoved }
        if removed.count > Self.removedMax, let first = removed.min(by: { $0.value.number < $1.value.number })?.key {
            members[first] = nil
        }
        changes.append(.removed(node))
    }

    /// A replacement is a removal whose log entry also enrols a node of the same name. Any other removal retires the
    /// name, and with it all the data directories that the node has had.
    private mutating func recordCause(ofRemoving node: NodeID) {
        guard featureLevel.supports(.replacedMembers), let name = members[node]?.member.name else { return }
        if member(named: name) != nil {
            members[node]?.isReplaced = true
        } else {
            for former in members.values where former.member.name == name {
                members[former.member.id]?.isReplaced = false
            }
        }
    }

    private mutating func begin(_ generation: UInt64, of node: NodeID, into changes: inout [ClusterChange]) {
        guard let member = members[node], !member.isRemoved, generation > member.generation else { return }
        members[node]?.generation = generation
        changes.append(.generation(node, generation))
        let shards = placement.restart(owner: node)
        if !shards.isEmpty { changes.append(.placed(shards: shards)) }
    }

    private mutating func describe(_ member: Member, into changes: inout [ClusterChange]) {
        guard let known = members[member.id], !known.isRemoved, known.member.describesOtherwise(than: member),
            known.member.name == member.name || self.member(named: member.name) == nil
        else { return }
        members[member.id]?.member = member
        changes.append(.described(member.id))
    }

    private mutating func place(_ list: [PlacedShard], into changes: inout [ClusterChange]) {
        let placed = list.filter { item in
            item.entry.replicas.allSatisfy { members[$0].map { !$0.isRemoved } ?? false || isHeld(item.shard, by: $0) }
                && placement.place(item.shard, item.entry)
        }
        if !placed.isEmpty { changes.append(.placed(shards: placed.map(\.shard))) }
    }

    /// Whether `node` is already a replica of the shard. Even a removed member may stay one until it is replaced.
    private func isHeld(_ shard: UInt16, by node: NodeID) -> Bool {
        placement[shard].replicas.contains(node)
    }

    private mutating func setChannel(_ key: [UInt8], _ value: [UInt8]?, into changes: inout [ClusterChange]) {
        guard value == nil || channels[key] != nil || channels.count < Self.channelsMax, channels[key] != value else {
            return
        }
        let bytes = channelBytes - Self.size(key, channels[key]) + Self.size(key, value)
        guard value == nil || bytes <= Self.channelBytesMax else { return }
        channelBytes = bytes
        channels[key] = value
        changes.append(.channel(key: key, value: value))
    }

    private static func size(_ key: [UInt8], _ value: [UInt8]?) -> Int { value.map { key.count + $0.count + 4 } ?? 0 }

    // MARK: After a lost majority

    /// Makes every placed shard wait until an operator accepts the loss of the nodes that may have had newer data. It
    /// adds the placeholder `ShardEntry.lost` to each shard's former replicas, and raises its epoch by `epochs`.
    package mutating func awaitLostReplicas(skipping epochs: UInt64) {
        if members[ShardEntry.lost] == nil {
            let member = Member(
                id: ShardEntry.lost, incarnation: Incarnation(generation: 0), name: "lost nodes", control: "", data: "")
            members[ShardEntry.lost] = takeNumber().map {
                EnrolledMember(number: $0, generation: 0, member: member, isRemoved: true)
            }
        }
        for shard in 0...Shard.registry where placement[shard].epoch > 0 {
            var entry = placement[shard]
            entry.epoch += epochs
            entry.setFormer(ShardEntry.lost, and: entry.formerNodes)
            _ = placement.place(shard, entry)
        }
    }

    /// Whether this state and `other` come from running `cluster recover` on two different nodes, and this one has the
    /// higher epochs.
    package func wasRecovered(besides other: ClusterState) -> Bool {
        guard members[ShardEntry.lost] != nil, other.members[ShardEntry.lost] != nil else { return false }
        return (0...Shard.registry).allSatisfy { shard in
            placement[shard].epoch >= other.placement[shard].epoch + Placement.recoveryEpochs / 2
        }
    }

    // MARK: Snapshots

    /// The whole state as bytes; equal states give equal bytes.
    package func encode() -> [UInt8] {
        var stored = Stored(
            nextNumber: nextNumber, members: members.values.sorted { $0.number < $1.number }, placement: placement,
            channels: channels.sorted { $0.key.lexicographicallyPrecedes($1.key) })
        stored.isPaused = isPaused
        stored.appPauses = appPauses
        stored.level = featureLevel
        return Coder.encode(capacity: 128 << 10 + channelBytes) { stored.code(&$0) }
    }

    /// Decodes the result of `encode`; nil if the bytes are malformed.
    package init?(bytes: [UInt8]) {
        var stored = Stored(placement: placement)
        guard Coder.decode(bytes, { stored.code(&$0) }) else { return nil }
        featureLevel = stored.level
        isPaused = stored.isPaused
        appPauses = stored.appPauses
        nextNumber = stored.nextNumber
        placement = stored.placement
        for member in stored.members {
            guard member.number < nextNumber, members.updateValue(member, forKey: member.member.id) == nil else {
                return nil
            }
        }
        for (key, value) in stored.channels {
            channelBytes += Self.size(key, value) - Self.size(key, channels.updateValue(value, forKey: key))
        }
    }

    /// The state as it is encoded in a snapshot, with sorted lists in place of dictionaries.
    private struct Stored {
        var level: FeatureLevel = .oldest
        var nextNumber: UInt16 = 0
        var members: [EnrolledMember] = []
        var placement: Placement
        var channels: [(key: [UInt8], value: [UInt8])] = []
        var isPaused: Bool = false
        var appPauses: [AppPause] = []

        // Each optional section is written only if it, or a later one, has something to say.
        private var hasOverrides: Bool { isPaused || hasAppPauses || members.contains { !$0.override.isEmpty } }
        private var hasAppPauses: Bool { !appPauses.isEmpty || hasReplaced }
        private var hasReplaced: Bool { members.contains(where: \.isReplaced) }

        mutating func code(_ coder: inout Coder) {
            coder.choice(&level)
            coder.field(&nextNumber)
            let blank = EnrolledMember(number: 0, generation: 0, member: .blank)
            coder.list(&members, limit: membersMax + removedMax + 1, smallest: 53, blank: blank) { $0.code(&$1) }
            placement.code(&coder)
            coder.list(&channels, limit: channelsMax, smallest: 4, prefix: .fourBytes, blank: ([], [])) { row, coder in
                coder.bytes(&row.key, limit: ClusterCommand.keyBytesMax)
                coder.bytes(&row.value, limit: ClusterCommand.valueBytesMax)
            }
            guard level.supports(.placementCommands), coder.isReading ? coder.remaining > 0 : hasOverrides else {
                return
            }
            coder.field(&isPaused)
            for index in members.indices { members[index].override.code(&coder) }
            if level.supports(.incidentCommands), coder.isReading ? coder.remaining > 0 : hasAppPauses {
                coder.list(&appPauses, limit: Int(UInt16.max), smallest: 3, blank: AppPause(app: "")) { $0.code(&$1) }
                if level.supports(.replacedMembers), coder.isReading ? coder.remaining > 0 : hasReplaced {
                    for index in members.indices { coder.field(&members[index].isReplaced) }
                    coder.require(hasReplaced)
                }
                coder.require(hasAppPauses)
            }
            coder.require(hasOverrides)
        }
    }
}

/// What an entry of the log has changed.
package enum ClusterChange: Hashable, Sendable {
    /// A new member.
    case enrolled(NodeID)
    /// A member is gone for good.
    case removed(NodeID)
    /// A member's description of itself, such as its addresses or health, has changed.
    case described(NodeID)
    /// A member has restarted with this generation.
    case generation(NodeID, UInt64)
    /// The placement entries of these shards changed.
    case placed(shards: [UInt16])
    /// The former replicas of these shards were cleared, because their owners serve the current epochs.
    case confirmed(shards: [UInt16])
    /// A row of the channel catalog was set, or deleted if `value` is nil.
    case channel(key: [UInt8], value: [UInt8]?)
}
