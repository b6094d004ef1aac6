import CarillonActivityTypes
import LiveActivity
import Testing
import Wire

@testable import CarillonCluster
@testable import CarillonCoreTypes

/// Exports from the memory of nodes whose disks fail.
@Suite struct FrozenExportTests {
    private static let names = ["n1", "n2", "n3"]
    private var net = NodeNet(names)
    private var origin: UInt64 = 100

    /// Follows the cursor as the gateway of `entry` does, until it leaves its shard. Nil if it gets stuck.
    private mutating func export(from first: ExportCursor, through entry: String = "n1") -> String? {
        var (cursor, lines) = (first, [UInt8]())
        while (cursor.phase, cursor.shard) == (first.phase, first.shard) {
            var server = entry
            switch net.nodes[server]!.core.routeExport(at: cursor, now: net.now) {
            case .here: break
            case .node(let member) where !net.cut.contains([server, member.name]): server = member.name
            default: return nil
            }
            origin += 1
            net.give(server, .request(.transfer(TransferInput(origin: origin, shard: cursor.shard, .export(cursor)))))
            guard case .transfer(.page(let page)) = net.reply(to: origin) else { return nil }
            (cursor, lines) = (page.next, lines + page.lines)
        }
        return String(decoding: lines, as: UTF8.self)
    }

    @Test mutating func anOwnerWithoutALeaseExportsOnlyWhatItsPeersConfirm() throws {
        let isWhole = net.until(60_000) { $0.isWhole }
        try #require(isWhole)
        let key = try #require(net.key(ownedBy: "n1"))
        let shard = try #require(net.nodes["n1"]!.core.log.shard(of: key))
        var cursor = ExportCursor()
        cursor.advance { $0 == shard }
        try net.publish(at: "n1", origin: 1, id: "stored")
        net.advance(100)

        for name in Self.names { net.sick[name] = .full }
        for (index, name) in Self.names.enumerated() { try net.publish(at: name, origin: UInt64(10 + index)) }
        let isFrozen = net.until(20_000) { net in
            Self.names.allSatisfy { net.nodes["n1"]!.core.member(named: $0)?.disk == .full }
        }
        try #require(isFrozen)
        // A step of its clock costs n1 its lease at once, while its view of the peers stays.
        net.isolate("n1")
        net.clocksSet["n1"] = 60_000
        net.advance(10)
        try #require(!net.maySend("n1"))
        let alone = export(from: cursor)
        #expect(alone == nil)

        net.cut = []
        let confirmed = export(from: cursor)
        #expect(confirmed?.contains(key.name) == true)
    }

    @Test(arguments: [0, 1]) mutating func channelsComeFromTheLongestLog(_ behind: Int) throws {
        let isWhole = net.until(60_000) { $0.isWhole }
        try #require(isWhole)
        let leader = try #require(net.coordinator)
        let others = Self.names.filter { $0 != leader }
        net.cut = [[leader, others[behind]]]
        let key = try #require(Key(app: "cricket", kind: .channel, name: "final"))
        net.give(leader, .channel(.create(origin: 1, app: 0, key: key, policy: .none)))
        net.advance(300)
        for name in others { net.sick[name] = .full }
        net.kill(leader)
        let isFrozen = net.until(30_000) { net in
            others.allSatisfy { name in
                let core = net.nodes[name]!.core
                return !net.maySend(name)
                    && core.members.contains { $0.member.name == leader && $0.state == .dead }
                    && core.members.contains { $0.member.disk == .full }
            }
        }
        try #require(isFrozen)

        let lines = export(from: ExportCursor(), through: others[behind])
        #expect(lines?.contains("final") == true)
    }
}
