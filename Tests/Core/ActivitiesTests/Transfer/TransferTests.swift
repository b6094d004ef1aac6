import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonPrimitives
import CarillonTransfer
import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonDevices
@testable import CarillonOwner

/// Exports one owner and imports the lines into another. Fans have hexadecimal names, which are also their tokens.
@Suite struct TransferTests {
    private var source = Stadium()
    private var target = Stadium()

    init() { source.add([Stadium.fan("aa"), Stadium.fan("bb", os: "17.5")]) }

    /// A running match with one fan on its channel and one with an update token.
    private mutating func play() {
        source.publish(Stadium.start())
        source.run()
        source.register("0b", user: "bb")
        source.publish(Stadium.goal("goal", revision: 7))
        source.run()
    }

    private mutating func export() throws -> [[UInt8]] {
        target.driver.now = source.driver.now.advanced(byMilliseconds: 20_000)
        return try source.export()
    }

    @Test(arguments: [false, true]) mutating func anExportKeepsWhoRegisteredAToken(isPhone: Bool) throws {
        var card = RegisterInput(
            origin: 1, key: CoreDriver.activity(), destination: CoreDriver.token("0b"), user: Array("bb".utf8))
        card.producer = Array((isPhone ? ProducerProtocol.phoneCaller : "p").utf8)
        source.send(.register(card))
        try target.restore(export())
        target.crash()
        let lines = try target.export().map { String(decoding: $0, as: UTF8.self) }
        #expect(lines.count { $0.contains(#""from_phone":\#(isPhone)"#) } == 1)
    }

    @Test func cardsAreRenewedAfterAnImport() throws {
        var source = Stadium(
            renewAfter: Stadium.renewalAge, fans: [Stadium.fan("aa", os: "17.2"), Stadium.fan("bb")])
        source.deliver(Stadium.start())
        source.register("cc", user: "aa")
        var target = Stadium(renewAfter: Stadium.renewalAge, fans: [])
        target.wait(10_000)
        try target.restore(source.export())
        target.deliver(Stadium.event("1"))
        target.run(after: 8 * Stadium.hour + 120_000)
        #expect(target.cards == ["aa2", "bb2"])
    }

    @Test(arguments: [false, true]) mutating func aRestoredMatchSendsNothingAndGoesOn(resumes: Bool) throws {
        play()
        let lines = try export()
        #expect(try target.restore(lines, resumes: resumes).created == lines.count - 1)
        #expect(try target.restore(lines, resumes: resumes).created == 0)
        if resumes { #expect(try target.export() == lines) }
        target.run()
        if !resumes { target.crash() }
        target.run()
        #expect(target.arrived.isEmpty && target.driver.summary.rowsUnreadable == 0)
        #expect(target.driver.show()?.funnel == source.driver.show()?.funnel)
        #expect(target.send(.publish(Stadium.goal("goal"))).acknowledgments.map(\.isRepeated) == [true])
        #expect(target.publish(Stadium.goal("late", revision: 6)) == ["superseded"])
        target.publish(Stadium.goal("next", revision: 8))
        target.run()
        #expect(target.arrived.map(\.address) == ["Q0g=", "0b"])
        target.add([Stadium.fan("cc")])
        target.run()
        #expect(target.started == (resumes ? ["cc"] : []))
        target.publish(Stadium.start("again"))
        target.run()
        #expect(target.started == ["cc"])
    }

    @Test(arguments: [false, true]) mutating func aForgottenMatchGetsItsChannelBack(crashes: Bool) throws {
        play()
        let lines = try source.export()
        source.send(.forget(origin: 1, key: CoreDriver.activity()))
        source.run()
        try source.restore(lines, resumes: true)
        #expect(try source.export() == lines)
        if crashes { source.crash() }
        source.run(after: 120_000)
        source.arrived = []
        source.publish(Stadium.goal("next", revision: 8))
        source.run()
        #expect(source.arrived.map(\.address) == ["Q0g=", "0b"] && source.unwantedChannels.isEmpty)
    }

    @Test(arguments: [false, true]) mutating func aForgottenMatchLeavesNoChannelToTheNext(crashes: Bool) throws {
        source.createsChannels = false
        for event in [Stadium.start(), Stadium.event("over", .end), Stadium.start("again")] {
            source.publish(event)
            source.run(after: 15_000)
        }
        if crashes { source.crash() }
        source.send(.forget(origin: 1, key: CoreDriver.activity()))
        source.run()
        let instances: [UInt32] = try source.export().compactMap {
            if case .activityChannel(let link) = try TransferRecord($0) { link.instance } else { nil }
        }
        #expect(instances == [0, 0])
    }

    @Test mutating func theChannelOfAForgottenPartitionIsImported() throws {
        let link = #"{"type":"activity_channel","app":"shop","activity":"order","partition":7,"instance":0,"#
        let line = link + #""channel":"auto/order/1","created_at_ms":1800000000000,"delete_at_ms":1900000000000}"#
        #expect(try target.restore([Array(line.utf8)]).refused == 0)
        #expect(try target.export().contains { String(decoding: $0, as: UTF8.self).hasPrefix(link) })
    }

    @Test mutating func theStateOfAChannelWhoseDeletionWasMissedIsNotExported() throws {
        source.driver.makeChannel(createdAt: 2_000)
        source.driver.publishDurably(CoreDriver.event("last", CoreDriver.channel()))
        func hasState() throws -> Bool { try source.export().contains { $0.starts(with: #"{"type":"state""#.utf8) } }
        #expect(try hasState())
        source.driver.send(.channelChanged(key: CoreDriver.channel(), nil))
        source.driver.commit()
        #expect(try source.driver.core.status.keyCount == 1 && !hasState())
    }

    @Test mutating func anImportedStateStaysWithItsChannel() throws {
        source.driver.makeChannel(createdAt: 2_000)
        var event: PublishInput = Stadium.goal("last")
        event.key = CoreDriver.channel()
        source.publish(event)
        target.driver.makeChannel(createdAt: 3_000)
        let states = try export().filter { $0.starts(with: #"{"type":"state""#.utf8) }
        #expect(try target.restore(states).errors.map(\.fault.detail) == [])
        #expect(target.driver.core.status.keyCount == 1)
        target.driver.makeChannel(id: "CH2", createdAt: 4_000)
        #expect(target.driver.core.status.keyCount == 0)
    }

    @Test mutating func aReplicaExportsChannelsAsTheirOwnerDoes() throws {
        source.driver.makeChannel(createdAt: 2_000)
        source.publish(CoreDriver.event("last", CoreDriver.channel()))
        play()
        source.publish(Stadium.goal("unsent", revision: 8))
        source.driver.commit()
        func aboutChannels(_ lines: [[UInt8]]) -> [String] {
            lines.map { String(decoding: $0, as: UTF8.self) }.filter { $0.contains(#""channel":""#) }.sorted()
        }
        let owners = aboutChannels(try source.export())
        try #require(owners.contains { $0.hasPrefix(#"{"type":"state""#) })
        try #require(owners.contains { $0.contains(#""behind":true"#) })
        let replicas = aboutChannels(try source.exportFromDisk())
        #expect(replicas == owners)
    }

    @Test mutating func anInterruptedImportStartsNobody() throws {
        source.publish(Stadium.start())
        source.run()
        let lines = try export()
        target.add([Stadium.fan("aa"), Stadium.fan("bb")])
        for count in 1...lines.count {
            #expect(try target.restore(Array(lines[..<count]), resumes: true, opens: count == lines.count).refused == 0)
            target.run()
            target.crash()
        }
        target.add([Stadium.fan("cc")])
        target.run()
        #expect(target.arrived.map(\.address) == ["cc"])
    }

    @Test mutating func aFailoverDuringAnImportKeepsEveryAudience() throws {
        source.deliver(Stadium.start())
        source.deliver(Stadium.start("more", topics: ["blue"]))
        let lines = try export()
        try target.restore(lines, resumes: true, opens: false)
        target.crash()
        target.run()
        var options = ImportOptions()
        options.resumes = true
        try target.openAudiences(among: lines, options)
        target.add([Stadium.fan("cc"), Stadium.fan("dd", topics: ["blue"])])
        target.run()
        #expect(target.started.sorted() == ["cc", "dd"])
    }

    @Test(arguments: [false, true]) mutating func anUnsentAlertGoesOutOnlyWhenResuming(resumes: Bool) throws {
        source.register("0b", user: "bb")
        source.driver.core.maySend = false
        source.publish(Stadium.goal("goal"))
        try target.restore(try export(), resumes: resumes)
        target.run()
        target.register("0c", user: "cc")
        target.run()
        #expect(target.arrived.map(\.item.quiet) == (resumes ? [false, true] : []))
    }

    @Test(arguments: [false, true]) mutating func aScheduledEventSurvives(isStart: Bool) throws {
        if !isStart { play() }
        var event = isStart ? Stadium.start() : Stadium.event("end", .end)
        event.notBeforeMilliseconds = source.driver.now.wall + 60_000
        source.publish(event)
        try target.restore(try export())
        target.run()
        target.crash()
        target.run()
        #expect(target.arrived.isEmpty)
        target.wait(40_000)
        target.run()
        #expect(target.arrived.map(\.address).sorted() == (isStart ? ["aa", "bb"] : ["0b", "Q0g="]))
    }

    @Test(arguments: DeviceTraits.fields) mutating func everyTraitIsStoredAndRestored(field: DeviceTraits.Field) throws
    {
        var fan = DeviceUpdate(name: Stadium.fan("cc").name)
        switch field.kind {
        case .text(_, let bytesMax): fan.traits[field] = .text([UInt8](repeating: 0x31, count: bytesMax))
        case .flag: fan.traits[field] = .flag(false)
        }
        source.add([fan])
        let lines = try export()
        #expect(try target.restore(lines).refused == 0)
        let page = try target.driver.core.registry.table.page(DeviceQuery(app: 0), epoch: 1) { $0 == fan.name }
        #expect(page.devices.map(\.traits) == [fan.traits])
    }

    /// One fan is on the muted channel under a new ID, and a producer has ended the card of another.
    private mutating func playWithControls() {
        source = Stadium(renewAfter: Stadium.renewalAge, fans: ["aa", "bb", "cc"].map { Stadium.fan($0) })
        target = Stadium(renewAfter: Stadium.renewalAge, fans: [])
        var muted = Stadium.fan("cc")
        (muted.name.device, muted.mutedTopics, muted.endedTopics) = ([110], [Array("red".utf8)], [[120]])
        source.add([muted])
        source.deliver(Stadium.start())
        source.send(.cards(CardInput(origin: 1, .end, key: CoreDriver.activity(), name: DeviceName("bb/"))))
        source.run()
    }

    @Test mutating func mutesFormerNamesAndEndedCardsAreRestored() throws {
        playWithControls()
        let lines = try export()
        let text = String(decoding: lines.joined(), as: UTF8.self)
        for part in ["/muted", "muted_topics", "ended_topics", "former_names", #""fate":"ended-for-user""#] {
            #expect(text.contains(part), "\(part)")
        }
        #expect(try target.restore(lines, resumes: true).errors == [])
        #expect(try Set(target.export()) == Set(lines))
        target.crash()
        target.add([DeviceUpdate("bb/pad", token: "dd", topics: ["red"])])
        target.deliver(Stadium.start("again"))
        target.deliver(Stadium.event("1"))
        target.run(after: 8 * Stadium.hour + 120_000)
        #expect(target.cards == ["aa2", "cc2"])
    }

    @Test mutating func liveDataWins() throws {
        play()
        let lines = try export()
        target.publish(Stadium.goal("newer"))
        target.add([Stadium.fan("bb", topics: ["blue"])])
        let gone = Stadium.fan("aa").name
        target.send(.devices(DeviceInput(origin: 1, .signOut(gone, ends: false))))
        #expect(try target.restore(lines).refused == 0)
        target.run()
        #expect(target.arrived.count == 2 && target.arrived.allSatisfy { $0.has("state-newer") })
        target.crash()
        let table = target.driver.core.registry.table
        #expect(
            table.slot(of: gone) == nil && table.profile(of: Stadium.fan("bb").name)?.topics == [Array("blue".utf8)])
        #expect(target.driver.summary.rowsUnreadable == 0)
    }

    @Test mutating func aDryRunWritesNothingAndAppsAreMatchedByName() throws {
        play()
        let lines = try export()
        target.driver = CoreDriver(settings: OwnerSettings(apps: ["other", "shop"]))
        #expect(try target.restore(lines, isDryRun: true).created == lines.count - 1 && target.driver.disk.isEmpty)
        try target.restore(lines)
        #expect(target.driver.core.status.tokenCounts(app: 1).all == 1)
        target.driver = CoreDriver(settings: OwnerSettings(apps: ["other"]))
        #expect(try target.restore(lines).errors.map(\.fault.code) == lines.dropFirst().map { _ in .unknownApp })
    }

    @Test(arguments: [false, true]) mutating func pagesMissNoToken(moves: Bool) throws {
        let tokens: [String] = (1_000..<3_100).map(String.init)
        for token in tokens { source.driver.register(token) }
        let first = try source.page(at: ExportCursor())
        #expect(first.count == 2_000)
        source.driver.unregister(tokens[0])
        source.driver.commit()
        if moves {
            source.crash()
            source.driver.core.renew(first.next.shard, epoch: 2, replicaCount: 1)
        }
        var found: Set<String> = []
        for line in try first.lines.split(separator: 0x0A).map(Array.init) + source.export(from: first.next) {
            guard case .token(let token) = try TransferRecord(line) else { continue }
            found.insert(String(decoding: token.digits, as: UTF8.self))
        }
        #expect(found == Set(tokens.dropFirst()))
    }

    @Test mutating func aBatchIsAcknowledgedOnlyAfterItsCommit() throws {
        let record = try TransferRecord(try export()[0])
        let input = TransferInput(origin: 1, shard: Shard.registry, .restore([(1, record)], ImportOptions()))
        #expect(target.driver.send(.transfer(input)).replies.isEmpty)
        target.driver.core.handoff.relinquish([Shard.registry])
        #expect(target.driver.endTurn().refusals == [Code.shardMoves.slug])
    }

    @Test func everyTruncationIsDetected() throws {
        var trailer = TransferRecord.Trailer()
        trailer.records = 1
        let records: [TransferRecord] = [.header(.init()), .start(.init()), .trailer(trailer)]
        func count(_ bytes: some Sequence<UInt8>) throws -> Int {
            var chunks: [[UInt8]] = [Array(bytes)]
            var reader = try ExportReader(RecordReader { chunks.popLast() ?? [] })
            while try reader.next() != nil {}
            return reader.count
        }
        let file: [UInt8] = Array(records.map(\.line).joined(separator: [0x0A]))
        #expect(try count(file) == 1)
        for end in file.indices { #expect(throws: Fault.self) { try count(file[..<end]) } }
        #expect(throws: Fault.self) { try count(records[0].line + records[2].line) }
    }
}

extension Stadium {
    fileprivate static func goal(_ id: String, revision: Int64? = nil) -> PublishInput {
        var input = event(id)
        let payload = Array(
            #"{"aps":{"event":"update","content-state":{"s":"state-\#(id)"},"alert":{"title":"Goal","body":"b"}}}"#.utf8
        )
        input.layout = PayloadInspector().inspect(payload.span, as: .device, nowMilliseconds: 0).layout ?? input.layout
        (input.payload, input.revision) = (payload, revision)
        return input
    }

    fileprivate mutating func register(_ token: String, user: String) {
        let name = Self.fan(user).name
        let input = RegisterInput(
            origin: 1, key: CoreDriver.activity(), destination: CoreDriver.token(token), user: name.user,
            device: name.device)
        send(.register(input))
    }

    fileprivate mutating func page(at cursor: ExportCursor) throws -> ExportPage {
        let reply = send(.transfer(TransferInput(origin: 1, shard: cursor.shard, .export(cursor)))).replies.last
        guard case .transfer(.page(let page))? = reply else { throw Fault(.noAnswer) }
        return try #require(ExportPage(document: page.document))
    }

    mutating func export(from cursor: ExportCursor = ExportCursor()) throws -> [[UInt8]] {
        guard cursor.phase != .finished else { return [] }
        let page = try page(at: cursor)
        return try page.lines.split(separator: 0x0A).map(Array.init) + export(from: page.next)
    }

    /// Gives up all shards, as when the disks fail, and exports their rows.
    fileprivate mutating func exportFromDisk() throws -> [[UInt8]] {
        driver.core.handoff.relinquish(Array(0..<Shard.count))
        let replicas = DiskReplicas(disk: Dictionary(grouping: driver.disk, by: \.key.shard))
        var (cursor, lines) = (ExportCursor(), [UInt8]())
        while cursor.phase != .finished {
            driver.core.export(at: cursor, of: replicas, origin: 1, now: driver.now)
            guard case .transfer(.page(let page))? = driver.endTurn().replies.last else { throw Fault(.noAnswer) }
            (cursor, lines) = (page.next, lines + page.lines)
        }
        return lines.split(separator: 0x0A).map(Array.init)
    }

    /// Does what the command does. The result leaves out channels.
    @discardableResult mutating func restore(
        _ lines: [[UInt8]], resumes: Bool = false, isDryRun: Bool = false, opens: Bool = true
    ) throws -> BulkResult {
        try importResult(lines, resumes: resumes, isDryRun: isDryRun, opens: opens).lines
    }

    mutating func importResult(
        _ lines: [[UInt8]], resumes: Bool = false, isDryRun: Bool = false, opens: Bool = true
    ) throws -> ImportResult {
        var options = ImportOptions()
        (options.resumes, options.isDryRun) = (resumes, isDryRun)
        var records: [(line: Int, record: TransferRecord)] = []
        for (number, line) in lines.enumerated() {
            switch try TransferRecord(line) {
            case .channel(let channel):
                driver.makeChannel(channel.key, id: String(decoding: channel.channelID, as: UTF8.self))
            case let record: records.append((number, record))
            }
        }
        let reply = send(.transfer(TransferInput(origin: 1, shard: 0, .restore(records, options)))).replies.last
        guard case .transfer(.restored(let result))? = reply else { throw Fault(.noAnswer) }
        try openAudiences(among: opens ? lines : [], options)
        return result
    }

    /// The last pass of an import.
    fileprivate mutating func openAudiences(among lines: [[UInt8]], _ options: ImportOptions) throws {
        var options = options
        options.opensAudiences = true
        let records = try lines.enumerated().map { (line: $0, record: try TransferRecord($1)) }
        let audiences = records.filter { if case .audience = $0.record { true } else { false } }
        send(.transfer(TransferInput(origin: 1, shard: 0, .restore(audiences, options))))
    }
}

private struct DiskReplicas: UnservedReplicas {
    let disk: [UInt16: [(key: CoreDriver.Row, value: [UInt8])]]

    func isComplete(_ shard: UInt16) -> Bool { true }
    func claim(_ cursor: inout ExportCursor, isLoaded: Bool) -> UInt64? { 1 }
    func rows(of shard: UInt16) -> [RowContent] {
        (disk[shard] ?? []).sorted { $0.key.kind < $1.key.kind }
            .map { RowContent(kind: $0.key.kind, key: $0.key.key, value: $0.value) }
    }
}
