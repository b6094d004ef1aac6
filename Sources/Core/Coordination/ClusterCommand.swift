package import CarillonCoreTypes
package import Wire

/// A change of the cluster state: what the entries of the coordinator's log hold.
package enum ClusterCommand: Hashable, Sendable {
    /// Adds a member and assigns it a member number. Ignored if its ID is known, its name is taken or the cluster is
    /// full.
    case enroll(Member)
    /// Removes a member permanently.
    case remove(NodeID)
    /// A member has restarted with this generation, which raises the epochs of all shards that it owns.
    case generation(NodeID, UInt64)
    /// Replaces a member's description.
    case describe(Member)
    /// Replaces placement entries. Those whose epoch does not increase are ignored.
    case place([PlacedShard])
    /// Clears the former replicas (`ShardEntry.former`) of these shards, because their owners have finished taking them
    /// over in these epochs.
    case confirm([Progress.ShardEpoch])
    /// Sets a row of the channel catalog, or deletes it if `value` is nil.
    case channel(key: [UInt8], value: [UInt8]?)
    /// Raises the cluster's feature level, once every member supports it. The level is stored as the log entry's first
    /// byte, so a node that is too old for it stops serving.
    case upgrade(FeatureLevel)
    /// An admin drains or resumes a member, or sets its weight. Ignored below the level of `placementCommands`.
    case override(NodeID, MemberOverride)
    /// An admin pauses (true) or resumes (false) rebalancing. Ignored below the level of `placementCommands`.
    case pause(Bool)
    /// An admin pauses or resumes an app's pushes. Ignored below the level of `incidentCommands`.
    case pauseApp(AppPause)

    /// Most commands in one log entry.
    static let countMax = 8192
    /// Longest key of a channel row in bytes.
    package static let keyBytesMax = 2048
    /// Longest value of a channel row in bytes.
    package static let valueBytesMax = 4096

    private enum Tag: UInt8 {
        case enroll = 1
        case remove = 2
        case generation = 3
        case describe = 4
        case place = 5
        case confirm = 6
        case channel = 7
        case upgrade = 8
        case override = 9
        case pause = 10
        case pauseApp = 11

        /// A placeholder command for the decoder to fill in.
        var blank: ClusterCommand {
            switch self {
            case .enroll: .enroll(.blank)
            case .remove: .remove(.none)
            case .generation: .generation(.none, 0)
            case .describe: .describe(.blank)
            case .place: .place([])
            case .confirm: .confirm([])
            case .channel: .channel(key: [], value: nil)
            case .override: .override(.none, MemberOverride())
            case .pause: .pause(false)
            case .pauseApp: .pauseApp(AppPause(app: ""))
            case .upgrade: .upgrade(.newest)
            }
        }
    }

    private var tag: Tag {
        switch self {
        case .enroll: .enroll
        case .remove: .remove
        case .generation: .generation
        case .describe: .describe
        case .place: .place
        case .confirm: .confirm
        case .channel: .channel
        case .override: .override
        case .pause: .pause
        case .pauseApp: .pauseApp
        case .upgrade: .upgrade
        }
    }

    /// The payload of one log entry that holds the commands in this order.
    package static func encode(_ commands: [ClusterCommand]) -> [UInt8] {
        var commands = commands
        return Coder.encode { code(&commands, &$0) }
    }

    /// Packs commands into as few entries as `LogEntry.bytesMax` allows, in order.
    ///
    /// A command too large for one entry is dropped; a coordinator never produces one.
    package static func batches(_ commands: [ClusterCommand]) -> [[ClusterCommand]] {
        var batches: [[ClusterCommand]] = []
        var bytes = 0
        for command in commands {
            let size = encode([command]).count
            guard size <= LogEntry.bytesMax else { continue }
            if batches.isEmpty || bytes + size > LogEntry.bytesMax || batches[batches.count - 1].count == countMax {
                batches.append([])
                bytes = 0
            }
            batches[batches.count - 1].append(command)
            bytes += size
        }
        return batches
    }

    /// The commands of a payload; nil when the bytes are malformed.
    package static func decode(_ payload: [UInt8]) -> [ClusterCommand]? {
        guard payload.count <= LogEntry.bytesMax else { return nil }
        var commands: [ClusterCommand] = []
        return Coder.decode(payload) { code(&commands, &$0) } ? commands : nil
    }

    /// Whether the payload needs a feature level that this release does not know. A payload that is merely malformed
    /// does not count: all nodes skip it alike, and it must not stop them.
    package static func isNewer(_ payload: [UInt8]) -> Bool {
        payload.first.map { $0 > FeatureLevel.newest.rawValue } ?? false
    }

    /// The feature level that a node needs to apply the entry; `.oldest` for a malformed entry.
    package static func level(of entry: LogEntry) -> FeatureLevel {
        guard entry.kind == .command, entry.payload.first != FeatureLevel.oldest.rawValue else { return .oldest }
        return level(of: decode(entry.payload) ?? [])
    }

    private static func level(of commands: [ClusterCommand]) -> FeatureLevel {
        commands.reduce(.oldest) { max($0, $1.requiredLevel) }
    }

    /// The feature level that a node needs to decode this command. Give a new command a new level, or older nodes would
    /// skip its entry as malformed.
    private var requiredLevel: FeatureLevel {
        switch self {
        case .enroll, .remove, .generation, .describe, .place, .confirm, .channel: .release02
        case .override, .pause: FeatureLevel.Feature.placementCommands.level
        case .pauseApp: FeatureLevel.Feature.incidentCommands.level
        case .upgrade(let level): max(level, .release03)
        }
    }

    private static func code(_ commands: inout [ClusterCommand], _ coder: inout Coder) {
        var level: FeatureLevel = Self.level(of: commands)
        coder.choice(&level)
        coder.list(&commands, limit: countMax, smallest: 1, blank: .place([])) { $0.code(&$1, entryLevel: level) }
        coder.require(level == Self.level(of: commands))
    }

    private mutating func code(_ coder: inout Coder, entryLevel: FeatureLevel) {
        var tag = tag
        coder.choice(&tag)
        switch coder.isReading ? tag.blank : self {
        case .enroll(var member), .describe(var member):
            member.codeStored(&coder)
            self = tag == .enroll ? .enroll(member) : .describe(member)
        case .remove(var node):
            node.code(&coder)
            self = .remove(node)
        case .generation(var node, var generation):
            node.code(&coder)
            coder.field(&generation)
            self = .generation(node, generation)
        case .place(var list):
            PlacedShard.code(&list, &coder)
            self = .place(list)
        case .confirm(var list):
            let blank = Progress.ShardEpoch(shard: 0, epoch: 0)
            coder.list(&list, limit: Placement.entryCount, smallest: 10, blank: blank) { item, coder in
                coder.field(&item.shard)
                coder.field(&item.epoch)
            }
            self = .confirm(list)
        case .channel(var key, var value):
            coder.bytes(&key, limit: Self.keyBytesMax)
            coder.optional(&value, blank: []) { $1.bytes(&$0, limit: Self.valueBytesMax) }
            self = .channel(key: key, value: value)
        case .upgrade: self = .upgrade(entryLevel)
        case .override(var node, var value):
            node.code(&coder)
            value.code(&coder)
            self = .override(node, value)
        case .pause(var isPaused):
            coder.field(&isPaused)
            self = .pause(isPaused)
        case .pauseApp(var pause):
            pause.code(&coder)
            self = .pauseApp(pause)
        }
    }
}
