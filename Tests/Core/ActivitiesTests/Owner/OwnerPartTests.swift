import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCards
@testable import CarillonDevices
@testable import CarillonEvents
@testable import CarillonKeys
@testable import CarillonOperations
@testable import CarillonRows

/// The parts of an owner, each with only the parts that it depends on.
@Suite struct OwnerPartTests {
    private let context = OwnerContext(settings: OwnerSettings(apps: ["shop"]), shardSeed: (1, 2))
    private let shards: OwnedShards
    private let outbox: OwnerOutbox
    private let buffer: WriteBuffer
    private let keys: KeyStore
    private let keyState: KeyState

    init() throws {
        context.now = Moment(wallMilliseconds: CoreDriver.start, bootMilliseconds: 1_000)
        (shards, outbox, buffer) = (context.shards, context.outbox, context.buffer)
        keys = KeyStore(context: context)
        for shard in [shards.shard(of: CoreDriver.activity()), Shard.registry] {
            _ = shards.open(Adoption(shard: shard, epoch: 1, rows: []))
        }
        let made = keys.makeKeyState(CoreDriver.activity(), app: 0)
        keyState = try #require(made)
    }

    private func makeRegistry() -> DeviceRegistry {
        DeviceRegistry(context: context)
    }

    private func addStartToken(to registry: DeviceRegistry) {
        let token = DeviceUpdate.Token(CoreDriver.startToken("s"), attributesType: CoreDriver.type)
        registry.add(token, to: CoreDriver.name("phone"), producer: [])
    }

    @discardableResult private func accept(_ event: PublishInput) -> StoredEvent {
        keyState.accept(event, instance: 1, epoch: 1, rule: .next, priority: 10, now: context.now)
    }

    @Test func closedShardReturnsItsKeysAndTakesNoMore() {
        shards.close(keyState.shard)
        #expect(keys.unlistAll(in: keyState.shard) == [keyState])
        keys.remove(keyState)
        #expect(keys.makeKeyState(keyState.key, app: 0) == nil)
    }

    @Test func writeBufferHoldsAnEffectUntilItsShardCommits() {
        buffer.writeKeyRow(keyState, .intent, [1])
        buffer.afterWrites(keyState.shard, .withdraw(keyHandles: [7]))
        buffer.closeBatch()
        buffer.committed(Shard.registry, upTo: 1)
        #expect(outbox.effects.withdrawn.isEmpty)
        buffer.committed(keyState.shard, upTo: 1)
        #expect(outbox.effects.withdrawn == [7])
    }

    @Test func registryRowsRebuildTheRegistry() throws {
        addStartToken(to: makeRegistry())
        buffer.closeBatch()
        let row = try #require(outbox.effects.writes.first)
        let replica = makeRegistry()
        #expect(replica.observe(row.content) == nil)
        #expect(replica.table.owner(of: CoreDriver.startToken("s")) == CoreDriver.name("phone"))
    }

    @Test func removingAnUpdateTokenDeletesItsRowOnce() {
        let tokens = UpdateTokens(context: context, registry: makeRegistry())
        let row = TokenRow(activity: keyState.rowKey, instance: 1, registeredAtMilliseconds: 0, user: [], device: [])
        let token = tokens.addToken(CoreDriver.token("t"), keyState, row)
        #expect(tokens.remove(token.destination) == keyState)
        #expect(tokens.remove(token.destination) == nil)
        buffer.closeBatch()
        #expect(outbox.effects.writes.map(\.value) == [nil])
    }

    @Test func ledgerTellsUsersAndDevicesApart() {
        var ledger = StartLedger(app: 0, instance: 1)
        let names = [DeviceName(app: 0, user: [1, 2], device: [3]), DeviceName(app: 0, user: [1], device: [2, 3])]
        for name in names { name.withParts { ledger.append(user: $0, device: $1, .init(state: .sending)) } }
        #expect(names.map(ledger.ordinal) == [0, 1] && ledger.map(\.name) == names)
    }

    @Test func schedulerHoldsAnEventUntilItIsDue() {
        let scheduler = SendScheduler(
            context: context, admission: AdmissionSettings())
        var due: [UInt64] = []
        accept(CoreDriver.event("a", notBefore: CoreDriver.start + 500))
        scheduler.requestTurn(keyState)
        scheduler.takeDue(into: &due)
        #expect(due.isEmpty)
        context.now = context.now.advanced(byMilliseconds: 500)
        scheduler.takeDue(into: &due)
        #expect(due == [keyState.keyHandles.first])
    }

    @Test func monitorMeasuresTheDelayFromTheFirstUnsentEvent() {
        let monitor = DeliveryMonitor(
            context: context, keys: keys, tokens: UpdateTokens(context: context, registry: makeRegistry()))
        monitor.noteUnsent(keyState, since: 400)
        monitor.noteUnsent(keyState, since: 900)
        #expect(monitor.ageOfNewestUnsent(now: context.now) == 600)
    }

    @Test func deduplicationRecognizesOnlyAKnownID() throws {
        let registry = makeRegistry()
        let events = EventLayer(context: context, registry: registry, admission: AdmissionSettings())
        let deduplication = Deduplication(
            context: context, writer: events.writer,
            cards: CardLayer(context: context, registry: registry, events: events))
        accept(CoreDriver.event("a"))
        #expect(try deduplication.repeated(CoreDriver.event("a"), keyState)?.get().isRepeated == true)
        #expect(deduplication.repeated(CoreDriver.event("b"), keyState) == nil)
    }

    @Test func aStartWithTheIDOfAnUpdateTakesItAsTheOpeningOfTheRun() {
        let registry = makeRegistry()
        let events = EventLayer(context: context, registry: registry, admission: AdmissionSettings())
        let deduplication = Deduplication(
            context: context, writer: events.writer,
            cards: CardLayer(context: context, registry: registry, events: events))
        var (known, fresh) = (CoreDriver.event("a"), CoreDriver.event("b"))
        let record: EventRecord = accept(known).record
        #expect(deduplication.openings(of: keyState, before: known).all.isEmpty)
        (known.event, fresh.event) = (.start, .start)
        #expect(deduplication.openings(of: keyState, before: fresh).all.isEmpty)
        let opening = deduplication.openings(of: keyState, before: known).find(id: known.eventID)
        #expect(opening?.instance == record.instance)
        #expect(opening?.version == record.version.sequence)
        #expect(opening?.dueAt == CoreDriver.start)
        #expect(deduplication.repeated(known, keyState) != nil, "the ID is too recent to begin another run")
    }

    @Test func probeWindowAndItsPauseDoubleUpToTheirLimits() {
        var window = ProbeWindow(pauses: 10...30)
        let pauses: [Int64] = (0..<3).map { _ in window.backOff() }
        #expect(pauses == [10, 20, 30])
        window.double()
        #expect(window.size == 6)
        window.grow(successes: 5_000)
        #expect(window.size == ProbeWindow.sizeMax)
    }
}
