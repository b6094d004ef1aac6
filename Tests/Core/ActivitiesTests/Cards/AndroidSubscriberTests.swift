import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import CarillonTransfer
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonOwner

/// The row of an Android subscriber, which is stored before its start leaves.
@Suite struct AndroidSubscriberTests {
    private static let token: String = "@token-of-the-droid:0"

    private var stadium: Stadium

    init() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.cardPolicies[0] = CardPolicy(renewAfterMilliseconds: 0)
        (settings.androidApps, settings.firebaseProjects) = ([0], [0: "first"])
        stadium = Stadium(driver: CoreDriver(settings: settings))
    }

    private var rows: [CoreDriver.Row: [UInt8]] {
        stadium.driver.disk.filter { $0.key.kind == StoredKind.token.rawValue }
    }

    /// Every write of a subscriber's row so far, including deletions.
    private var writes: [ShardWrite] {
        stadium.effects.flatMap { effect -> [ShardWrite] in
            if case .write(let writes, _) = effect { writes } else { [] }
        }.filter { $0.kind == StoredKind.token.rawValue }
    }

    private var buffer: WriteBuffer { stadium.driver.core.context.buffer }

    private var messages: [Stadium.Push] { stadium.arrived.filter { $0.destination.provider == .fcm } }

    private mutating func register(_ name: String) {
        var device = DeviceUpdate(name, topics: ["red"])
        device.tokens = [DeviceUpdate.Token(CoreDriver.startToken(Self.token))]
        stadium.add([device])
    }

    private mutating func waitForStartInLane() throws {
        for _ in 0..<50 where stadium.inLanes.isEmpty { stadium.wait(100) }
        try #require(stadium.inLanes.map(\.item.event) == [.start])
    }

    private mutating func sendStart(to name: String) throws {
        register(name)
        stadium.publish(Stadium.start())
        try waitForStartInLane()
    }

    private mutating func change(_ operation: CardInput.Operation, of name: String) {
        stadium.send(.cards(CardInput(origin: 1, operation, key: CoreDriver.activity(), name: DeviceName(name))))
    }

    @Test(arguments: [LaneReport.Outcome.accepted, .unknown])
    mutating func aStartWritesItsRowOnce(outcome: LaneReport.Outcome) throws {
        try sendStart(to: "ann/pixel")
        #expect(rows.count == 1 && buffer.reservedCount == 1)
        stadium.wait(50)
        stadium.respond(outcome)
        #expect(writes.count == 1 && buffer.reservedCount == 0 && stadium.driver.core.status.tokenCount == 1)
        stadium.crash()
        stadium.send(.signingOut("ann/pixel", ends: true))
        stadium.run()
        #expect(messages.last?.item.event == .end)
    }

    @Test mutating func aStartThatTheNextRunOvertakesIsFollowedByARemoval() throws {
        try sendStart(to: "ann/pixel")
        var next: PublishInput = Stadium.start("next", topics: ["blue"])
        next.replaces = true
        stadium.publish(next)
        stadium.respond()
        stadium.run(after: 2_000)
        #expect(messages.map(\.item.event) == [.start, .end])
        #expect(rows.isEmpty && buffer.reservedCount == 0)
    }

    @Test mutating func aRefusedStartDeletesItsRow() throws {
        try sendStart(to: "ann/pixel")
        stadium.respond(.failed(status: 400, reason: "INVALID_ARGUMENT"))
        #expect(writes.count == 2 && rows.isEmpty && buffer.reservedCount == 0)
    }

    @Test mutating func aRowThatIsDeletedDuringTheStartIsWrittenAgain() throws {
        try sendStart(to: "ann/pixel")
        let (reserved, write) = (rows, try #require(writes.first))
        buffer.write(write.shard, write.content.tombstone)
        stadium.respond()
        #expect(writes.count == 3 && rows == reserved)
    }

    @Test mutating func aReservationLeavesWithItsShard() throws {
        try sendStart(to: "ann/pixel")
        let shard: UInt16 = try #require(writes.first).shard
        buffer.dropWrites(of: [shard + 1])
        #expect(buffer.reservedCount == 1)
        buffer.dropWrites(of: [shard])
        #expect(buffer.reservedCount == 0)
    }

    @Test mutating func forgettingAnActivityDeletesTheRowOfAStartInFlight() throws {
        try sendStart(to: "ann/pixel")
        #expect(rows.count == 1)
        stadium.send(.forget(origin: 1, key: CoreDriver.activity()))
        stadium.run()
        #expect(rows.isEmpty)
        stadium.crash()
        #expect(stadium.driver.core.status.keyCount == 0)
    }

    @Test(arguments: [false, true]) mutating func aGuestWhoSignsInDuringTheStartKeepsTheCard(crashes: Bool) throws {
        try sendStart(to: "/pixel")
        let reserved = rows
        register("ann/pixel")
        for _ in 0..<10 { stadium.wait(100) }
        #expect(rows == reserved)
        if crashes { stadium.crash() } else { stadium.respond() }
        #expect(rows.values.map { String(decoding: $0, as: UTF8.self).contains("ann") } == [true])
        stadium.run()
        stadium.deliver(Stadium.event("goal"))
        // A new owner repeats a start that had no response.
        let starts: [EventKind] = crashes ? [.start, .start] : [.start]
        #expect(messages.map(\.item.event) == starts + [.update])
        change(.end, of: "ann/pixel")
        stadium.run()
        #expect(messages.map(\.item.event) == starts + [.update, .end] && rows.isEmpty)
    }

    @Test(arguments: [false, true]) mutating func aRestartReplacesTheRowUnlessItIsRefused(isRefused: Bool) throws {
        try sendStart(to: "ann/pixel")
        stadium.run()
        let former = rows
        stadium.wait(60_000)
        change(.restart, of: "ann/pixel")
        try waitForStartInLane()
        #expect(rows.count == 1 && rows.keys != former.keys)
        stadium.respond(isRefused ? .failed(status: 400, reason: "INVALID_ARGUMENT") : .accepted)
        stadium.wait(1_000)
        #expect(rows.count == 1 && (rows == former) == isRefused)
        stadium.crash()
        #expect(stadium.driver.core.status.tokenCount == 1)
        stadium.deliver(Stadium.event("goal"))
        #expect(messages.contains { $0.item.event == .update && $0.has("state-goal") })
    }

    @Test mutating func anEarlierSignOutCountsOnlyForAnAndroidPhoneThatHasNotReturned() {
        let (tokens, name) = (stadium.driver.core.events.tokens, DeviceName("ann/pixel"))
        let row = TokenRow(
            activity: [], instance: 1, registeredAtMilliseconds: WallTime(milliseconds: CoreDriver.start),
            user: name.user, device: name.device)
        func lead(_ token: String) -> Int64 {
            CoreDriver.start - tokens.earliestSignOut(covering: CoreDriver.token(token), row).milliseconds
        }
        #expect(lead(Self.token) == 9_000 && lead("0a") == 0)
        register("ann/pixel")
        #expect(lead(Self.token) == 0)
    }

    @Test(arguments: [(9_000, true), (9_001, false)], [false, true])
    mutating func aSignOutShortlyBeforeTheStartRemovesItsSubscriber(lead: (time: Int, counts: Bool), ends: Bool) throws
    {
        try sendStart(to: "ann/pixel")
        stadium.run()
        stadium.deliver(Stadium.event("goal"))
        let (tokens, push) = (stadium.driver.core.events.tokens, try #require(messages.last))
        let token = try #require(tokens.active[push.destination])
        var row = token.row
        row.registeredAtMilliseconds = stadium.driver.now.wall + Int64(lead.time)
        stadium.send(.signingOut("ann/pixel", ends: ends))
        stadium.wait(10_000)
        let departure = tokens.departure(of: token, row)
        #expect(departure == (lead.counts ? (ends ? .withEnd : .silent) : nil))
    }
}
