import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCoreTypes
@testable import CarillonReplication

/// Single rules of replication, with the messages carried by hand.
@Suite struct ShardSetTests {
    static let ids = (1...5).map { NodeID(high: 0, low: UInt64($0)) }
    /// No time passes in most of these tests, so no copy may wait.
    static let timeless = {
        var settings = ShardSettings()
        settings.spareReplicaMilliseconds = 0
        return settings
    }()
    let shard: UInt16 = 5

    func set(
        _ node: Int, rows: [StoreWrite] = [], generation: UInt64 = 1, settings: ShardSettings = timeless
    ) -> ShardSet {
        var loaded = LoadedShards()
        var seen: Set<[UInt8]> = []
        for row in rows.reversed() where seen.insert([row.kind.rawValue] + row.key).inserted {
            guard let value = row.value else { continue }
            let isTaken = loaded.restore(kind: row.kind, key: row.key, value: value)
            #expect(isTaken)
        }
        let set = ShardSet(settings: settings, me: Self.ids[node], generation: generation, loaded: loaded)
        set.finishRestore()
        return set
    }

    func entry(_ epoch: UInt64, _ nodes: [Int], former: [Int] = []) -> ShardEntry {
        ShardEntry(epoch: epoch, replicas: nodes.map { Self.ids[$0] }, former: former.map { Self.ids[$0] })
    }

    func write(_ key: UInt8, _ value: [UInt8]?) -> ShardWrite {
        ShardWrite(shard: shard, kind: 1, key: [key], value: value)
    }

    func turn(_ set: ShardSet, batch: UInt64, _ body: (ShardSet) -> Void) -> [ShardEffect] {
        body(set)
        set.endTurn(batch: batch, now: 0)
        return set.takeEffects()
    }

    func messages(_ effects: [ShardEffect], to node: Int) -> [ReplicationMessage] {
        effects.compactMap {
            switch $0 {
            case .send(let message, let to), .sendAfterStored(let message, let to):
                to == Self.ids[node] ? message : nil
            default: nil
            }
        }
    }

    func stored(_ effects: [ShardEffect]) -> [StoreWrite] {
        effects.flatMap { effect -> [StoreWrite] in if case .store(let writes) = effect { writes } else { [] } }
    }

    /// Carries everything between the sets, each turn durable at once, until nothing is said any more.
    func settle(
        _ sets: [ShardSet], _ first: [(Int, [ShardEffect])], batch: UInt64 = 9,
        loses: (ReplicationMessage) -> Bool = { _ in false }
    ) -> [ShardEffect] {
        var all: [ShardEffect] = []
        var queue = first
        for _ in 0..<40 where !queue.isEmpty {
            let work = queue
            queue = []
            all += work.flatMap(\.1)
            for to in sets.indices {
                let effects = turn(sets[to], batch: batch) { set in
                    set.stored(upTo: batch, now: 0)
                    for (from, sent) in work where from != to {
                        for message in messages(sent, to: to) where !loses(message) {
                            set.handle(
                                message, from: Self.ids[from], generation: 1, batch: batch, now: 0)
                        }
                    }
                }
                if !effects.isEmpty { queue.append((to, effects)) }
            }
        }
        return all
    }

    func placed(
        _ sets: [ShardSet], _ entry: ShardEntry, of shard: UInt16 = 5, batch: UInt64 = 9
    ) -> [ShardEffect] {
        var first: [(Int, [ShardEffect])] = []
        for node in sets.indices {
            first.append(
                (
                    node,
                    turn(sets[node], batch: batch) {
                        $0.place(shard, entry: entry, batch: batch, now: 0)
                    }
                ))
        }
        return settle(sets, first, batch: batch)
    }

    @Test func theReserveForAFailoverFollowsRowsAndOwners() {
        let sets: [ShardSet] = (0..<3).map { set($0) }
        _ = placed(sets, entry(1, [0, 1, 2]))
        _ = settle(sets, [(0, turn(sets[0], batch: 9) { $0.write([write(1, [7]), write(2, [8])], batch: 9, now: 0) })])
        let bytes: Int = sets[1].byteCount + 2 * 400
        #expect(sets.map(\.failoverBytes) == [0, bytes, bytes])
        _ = placed(sets, entry(2, [1, 0, 2]))
        #expect(sets.map(\.failoverBytes) == [bytes, 0, bytes])
        #expect([1, 2].map { sets[0].failoverBytes(whileMissing: Self.ids[$0]) } == [bytes, bytes * 2 / 3])
    }

    @Test func aLoneNodeCommitsWhenItsDiskHasIt() {
        let set = set(0)
        var effects = turn(set, batch: 1) { $0.place(shard, entry: entry(1, [0]), batch: 1, now: 0) }
        #expect(set.role(shard) == .owner(.opening))
        effects = turn(set, batch: 2) { $0.stored(upTo: 1, now: 0) }
        #expect(effects.contains(.activated(shard: shard, epoch: 1)))
        effects = turn(set, batch: 2) { $0.write([write(1, [7])], batch: 2, now: 0) }
        #expect(!effects.contains(.committed(shard: shard, upTo: 2)))
        effects = turn(set, batch: 3) { $0.stored(upTo: 2, now: 0) }
        #expect(effects == [.committed(shard: shard, upTo: 2)])
        #expect(set.rows(of: shard).map(\.value) == [[7]])
    }

    @Test func aShardThatIsReleasedWhileItIsTakenOverIsNotServed() {
        let set = set(0)
        _ = turn(set, batch: 1) { $0.place(shard, entry: entry(1, [0]), batch: 1, now: 0) }
        #expect(set.role(shard) == .owner(.opening))
        #expect(turn(set, batch: 2) { $0.release([shard]) }.isEmpty)
        let effects = turn(set, batch: 2) { $0.stored(upTo: 1, now: 0) }
        #expect(effects.isEmpty && set.role(shard) == .owner(.closed))
    }

    @Test func twoReplicasCommitTogether() {
        let sets = [set(0), set(1)]
        let first = placed(sets, entry(1, [0, 1]))
        #expect(first.contains(.activated(shard: shard, epoch: 1)))
        var effects = turn(sets[0], batch: 10) { $0.write([write(1, [7])], batch: 10, now: 0) }
        let replicaCount = messages(effects, to: 1)
        effects = turn(sets[0], batch: 11) { $0.stored(upTo: 10, now: 0) }
        #expect(effects.isEmpty)
        effects = turn(sets[1], batch: 10) {
            $0.handle(replicaCount[0], from: Self.ids[0], generation: 1, batch: 10, now: 0)
        }
        let response = messages(effects, to: 0)
        #expect(effects.contains { if case .sendAfterStored(.copied, _) = $0 { true } else { false } })
        effects = turn(sets[0], batch: 11) {
            $0.handle(response[0], from: Self.ids[1], generation: 1, batch: 11, now: 0)
        }
        #expect(effects == [.committed(shard: shard, upTo: 10)])
        #expect(sets[0].digest(shard) == sets[1].digest(shard))
    }

    @Test func aNewOwnerFindsWhatAnotherReplicaHasAndTheOldOneIsFenced() {
        let sets = [set(0), set(1), set(2)]
        _ = placed(sets, entry(1, [0, 1, 2]))
        // Only node 1 hears of the change.
        let effects = turn(sets[0], batch: 10) { $0.write([write(1, [7])], batch: 10, now: 0) }
        _ = turn(sets[1], batch: 10) {
            $0.handle(
                messages(effects, to: 1)[0], from: Self.ids[0], generation: 1, batch: 10, now: 0)
        }
        let next = turn(sets[2], batch: 11) {
            $0.place(shard, entry: entry(2, [2, 1, 0]), batch: 8, now: 0)
        }
        let all = settle(sets, [(2, next)])
        #expect(all.contains(.deactivated(shard: shard)))
        #expect(all.contains(.activated(shard: shard, epoch: 2)))
        #expect(sets[2].rows(of: shard).map(\.value) == [[7]])
        #expect(sets[0].role(shard) == .owner(.closed))
        // Writes of the old owner go nowhere.
        let late = turn(sets[0], batch: 12) { $0.write([write(2, [8])], batch: 12, now: 0) }
        #expect(late.isEmpty && sets[0].counters.writesDropped == 1)
        #expect(sets[0].digest(shard) == sets[2].digest(shard))
    }

    @Test func anEpochIsNotServedTwice() {
        let first = set(0)
        var rows = stored(turn(first, batch: 1) { $0.place(shard, entry: entry(4, [0]), batch: 1, now: 0) })
        _ = turn(first, batch: 2) { $0.stored(upTo: 1, now: 0) }
        rows += stored(turn(first, batch: 2) { $0.write([write(1, [7])], batch: 2, now: 0) })
        let second = set(0, rows: rows, generation: 2)
        #expect(second.watermark(shard) == ShardVersion(epoch: 4, count: 2))
        _ = turn(second, batch: 1) { $0.place(shard, entry: entry(4, [0]), batch: 1, now: 0) }
        #expect(second.role(shard) == .owner(.closed) && second.closedCount == 1)
        _ = turn(second, batch: 1) { $0.place(shard, entry: entry(5, [0]), batch: 1, now: 0) }
        _ = turn(second, batch: 2) { $0.stored(upTo: 1, now: 0) }
        #expect(second.isActive(shard) && second.rows(of: shard).count == 1)
    }

    /// The owner of both epochs takes the response for a promise of the later one.
    @Test func anEpochThatAResponseNamesIsPromised() {
        let set = set(2)
        let effects = turn(set, batch: 1) {
            $0.place(shard, entry: entry(3, [1, 0, 2]), batch: 1, now: 0)
            $0.handle(
                .promise([PromiseRequest(shard: shard, epoch: 2)]), from: Self.ids[1], generation: 1, batch: 1, now: 0)
        }
        let restarted = self.set(2, rows: stored(effects), generation: 2)
        let later = turn(restarted, batch: 1) {
            $0.handle(
                .promise([PromiseRequest(shard: shard, epoch: 1)]), from: Self.ids[0], generation: 1, batch: 1, now: 0)
        }
        let response = ReplicationMessage.promised([
            PromiseResponse(shard: shard, epoch: 3, watermark: .zero, isValid: set.isValid(shard))
        ])
        #expect(messages(effects, to: 1) == [response] && messages(later, to: 0) == [response])
    }

    @Test func theResponseToAStagedPieceDoesNotCompleteALaterTransfer() {
        var settings = Self.timeless
        settings.chunkBytes = 100
        let sets = (0..<3).map { set($0, settings: settings) }
        let placed = sets.map { set in
            turn(set, batch: 1) { $0.place(shard, entry: entry(1, [0, 1, 2]), batch: 1, now: 0) }
        }
        _ = settle(sets, placed.enumerated().map { ($0, $1) })
        let owner = sets[0]
        let value = [UInt8](repeating: 7, count: 60)
        for key in 10...12 as ClosedRange<UInt8> {
            _ = turn(owner, batch: UInt64(key)) { $0.write([write(key, value)], batch: UInt64(key), now: 0) }
        }
        owner.stored(upTo: 12, now: 0)
        func receive(_ message: ReplicationMessage) {
            _ = turn(owner, batch: 13) { $0.handle(message, from: Self.ids[1], generation: 2, batch: 13, now: 0) }
        }
        func report(_ count: UInt64) {
            let watermark = ShardVersion(epoch: 1, count: count)
            receive(.promised([PromiseResponse(shard: shard, epoch: 1, watermark: watermark, isValid: true)]))
        }
        // A transfer of three pieces expires, and one of a single piece follows.
        report(1)
        owner.tick(batch: 13, now: 2_000)
        report(3)
        receive(.rowsTaken(shard: shard, epoch: 1, piece: 0, to: owner.watermark(shard)))
        #expect(owner.committed(shard).count == 1)
        report(4)
        #expect(owner.committed(shard).count == 4)
    }

    @Test func aSectionThatDoesNotFollowIsRefused() {
        let set = set(1)
        _ = turn(set, batch: 1) { $0.place(shard, entry: entry(1, [0, 1, 2]), batch: 1, now: 0) }
        _ = turn(set, batch: 1) {
            $0.handle(
                .promise([PromiseRequest(shard: shard, epoch: 1)]), from: Self.ids[0], generation: 1, batch: 1,
                now: 0)
        }
        let section = ReplicationSection(
            shard: shard, version: ShardVersion(epoch: 1, count: 3), previous: ShardVersion(epoch: 1, count: 2),
            rows: [])
        let effects = turn(set, batch: 2) {
            $0.handle(
                .copies(stream: 1 << 32 + 1, sections: [section]), from: Self.ids[0], generation: 1, batch: 2,
                now: 0)
        }
        let refusal = SectionRefusal(shard: shard, watermark: .zero, promised: 1)
        #expect(
            effects == [.sendAfterStored(.copied(stream: 1 << 32 + 1, refused: [refusal]), to: Self.ids[0])])
        // A hole in the stream is said at once, by the stream's number alone.
        let hole = turn(set, batch: 2) {
            $0.handle(
                .copies(stream: 1 << 32 + 3, sections: []), from: Self.ids[0], generation: 1, batch: 2, now: 0)
        }
        #expect(hole == [.send(.copied(stream: 1 << 32, refused: []), to: Self.ids[0])])
    }

    /// Copies stand on rows that come after them in the same turn: the acknowledgment must not claim those copies.
    @Test func aRefusalStaysUntilWhatWasRefusedIsHere() {
        let set = set(1)
        _ = turn(set, batch: 1) { $0.place(shard, entry: entry(1, [0, 1, 2]), batch: 1, now: 0) }
        func receive(_ messages: [ReplicationMessage], batch: UInt64) -> [ShardEffect] {
            turn(set, batch: batch) { set in
                for message in messages {
                    set.handle(message, from: Self.ids[0], generation: 1, batch: batch, now: 0)
                }
            }
        }
        _ = receive([.promise([PromiseRequest(shard: shard, epoch: 1)])], batch: 1)
        func section(_ count: UInt64) -> ReplicationSection {
            ReplicationSection(
                shard: shard, version: ShardVersion(epoch: 1, count: count),
                previous: ShardVersion(epoch: 1, count: count - 1), rows: [])
        }
        let watermark = ShardVersion(epoch: 1, count: 2)
        let row = ShardRow(kind: 1, key: [1], version: watermark, value: [7])
        let piece = RowsPiece(
            shard: shard, epoch: 1, from: .zero, to: watermark, base: .zero, isWhole: false, piece: 0, isLast: true,
            purge: .zero, rows: [row])
        let stream: UInt64 = 1 << 32 + 1
        let first = receive([.copies(stream: stream, sections: [section(3)]), .rows(piece)], batch: 2)
        let refusal = SectionRefusal(shard: shard, watermark: watermark, promised: 1)
        #expect(set.watermark(shard) == watermark)
        #expect(messages(first, to: 0).contains(.copied(stream: stream, refused: [refusal])))
        // What follows is taken, and what was refused is not missing any more.
        let second = receive([.copies(stream: stream + 1, sections: [section(3)])], batch: 3)
        #expect(messages(second, to: 0) == [.copied(stream: stream + 1, refused: [])])
    }

    /// Rows that were under way on a connection that broke come behind the changes that followed them.
    @Test func rowsThatWereOutrunDoNotTakeATableBack() {
        let set = set(1)
        _ = turn(set, batch: 1) { $0.place(shard, entry: entry(1, [0, 1, 2]), batch: 1, now: 0) }
        func receive(_ message: ReplicationMessage, batch: UInt64) -> [ShardEffect] {
            turn(set, batch: batch) {
                $0.handle(message, from: Self.ids[0], generation: 1, batch: batch, now: 0)
            }
        }
        func whole(upTo count: UInt64) -> RowsPiece {
            let row = ShardRow(kind: 1, key: [1], version: ShardVersion(epoch: 1, count: count), value: [UInt8(count)])
            return RowsPiece(
                shard: shard, epoch: 1, from: .zero, to: row.version, base: .zero, isWhole: true, piece: 0,
                isLast: true, purge: .zero, rows: [row])
        }
        _ = receive(.promise([PromiseRequest(shard: shard, epoch: 1)]), batch: 1)
        _ = receive(.rows(whole(upTo: 6)), batch: 2)
        let next = ReplicationSection(
            shard: shard, version: ShardVersion(epoch: 1, count: 7), previous: ShardVersion(epoch: 1, count: 6),
            rows: [ShardRow(kind: 1, key: [2], version: ShardVersion(epoch: 1, count: 7), value: [7])])
        _ = receive(.copies(stream: 1 << 32 + 1, sections: [next]), batch: 3)
        #expect(receive(.rows(whole(upTo: 2)), batch: 4).isEmpty)
        #expect(set.watermark(shard) == ShardVersion(epoch: 1, count: 7))
        #expect(set.rows(of: shard).map(\.value) == [[6], [7]])
        #expect(set.counters.chunksDropped == 1)
    }

    @Test(arguments: [true, false]) func rowsOfAnUnknownKindAreNotAcknowledged(isStreamed: Bool) {
        let set = set(1)
        _ = turn(set, batch: 1) { $0.place(shard, entry: entry(1, [0, 1, 2]), batch: 1, now: 0) }
        func receive(_ message: ReplicationMessage) -> [ReplicationMessage] {
            let effects = turn(set, batch: 2) { $0.handle(message, from: Self.ids[0], generation: 1, batch: 2, now: 0) }
            return messages(effects, to: 0)
        }
        _ = receive(.promise([PromiseRequest(shard: shard, epoch: 1)]))
        let version = ShardVersion(epoch: 1, count: 1)
        let rows = [UInt8(1), 31].map { ShardRow(kind: $0, key: [1], version: version, value: [7]) }
        if isStreamed {
            let stream: UInt64 = 1 << 32 + 1
            let section = ReplicationSection(shard: shard, version: version, previous: .zero, rows: rows)
            let refusal = SectionRefusal(shard: shard, watermark: .zero, promised: 1)
            #expect(
                receive(.copies(stream: stream, sections: [section])) == [.copied(stream: stream, refused: [refusal])])
        } else {
            let piece = RowsPiece(
                shard: shard, epoch: 1, from: .zero, to: version, base: .zero, isWhole: true, piece: 0, isLast: true,
                purge: .zero, rows: rows)
            #expect(receive(.rows(piece)).isEmpty)
        }
        #expect(set.watermark(shard) == .zero && set.rowCount == 0 && set.tooNewCount == 1)
        #expect(receive(.promise([PromiseRequest(shard: shard, epoch: 1)])).isEmpty, "the rows would come again")
        #expect(receive(.promise([PromiseRequest(shard: shard, epoch: 2)])).count == 1, "the next epoch tries anew")
        #expect(set.tooNewCount == 0)
    }

    @Test func anUntrustedDiskOwnsNothingAndDoesNotCount() {
        let set = set(0)
        let rows = set.distrust()
        #expect(rows.count == 4097)
        _ = turn(set, batch: 1) { $0.place(shard, entry: entry(2, [0, 1]), batch: 1, now: 0) }
        #expect(set.role(shard) == .owner(.closed))
        _ = turn(set, batch: 1) { $0.place(7, entry: entry(2, [0]), batch: 1, now: 0) }
        #expect(set.role(7) == .owner(.opening), "there is no other copy")
        let effects = turn(set, batch: 1) {
            $0.handle(
                .promise([PromiseRequest(shard: 6, epoch: 3)]), from: Self.ids[1], generation: 1, batch: 1, now: 0)
        }
        let response = PromiseResponse(shard: 6, epoch: 3, watermark: .zero, isValid: false)
        #expect(messages(effects, to: 1) == [.promised([response])])
    }

    @Test func storedRowsThatAreNoneAreSaidSo() {
        var loaded = LoadedShards()
        let zeros = [UInt8](repeating: 0, count: 17)
        let none: [(StoredKind, [UInt8], [UInt8])] = [
            (.record, [1], []), (.record, [0, 1, 2], [1, 2, 3]), (.record, [255, 255, 2], zeros),
            (.shardState, [0, 1], [9]), (.node, [0, 1, 2], zeros),
        ]
        for (kind, key, value) in none {
            let isTaken = loaded.restore(kind: kind, key: key, value: value)
            #expect(!isTaken)
        }
        #expect(ShardSet(settings: ShardSettings(), me: Self.ids[0], generation: 1, loaded: loaded).rowCount == 0)
    }

    @Test func nothingThatArrivesTraps() {
        var dice = Dice(seed: 4711)
        let sets = [set(0), set(1), set(2)]
        _ = placed(sets, entry(1, [0, 1, 2]))
        func number() -> UInt64 { dice.chance(percent: 5) ? .max : UInt64(dice.below(4)) }
        func version() -> ShardVersion { ShardVersion(epoch: number(), count: number()) }
        func place() -> UInt16 { dice.chance(percent: 10) ? .max : shard + UInt16(dice.below(2)) }
        for _ in 0..<3000 {
            let rows = [
                ShardRow(
                    kind: UInt8(dice.below(60)), key: [UInt8(dice.below(3))], version: version(),
                    value: dice.chance(percent: 50) ? nil : [1])
            ]
            let message: ReplicationMessage =
                switch dice.below(8) {
                case 0:
                    .copies(
                        stream: number() << 32 | number(),
                        sections: [
                            ReplicationSection(
                                shard: place(), version: version(), previous: version(), purge: version(), rows: rows)
                        ])
                case 1:
                    .copied(
                        stream: number() << 32 | number(),
                        refused: [SectionRefusal(shard: place(), watermark: version(), promised: number())])
                case 2: .promise([PromiseRequest(shard: place(), epoch: number())])
                case 3:
                    .promised([
                        PromiseResponse(shard: place(), epoch: number(), watermark: version(), isValid: true)
                    ])
                case 4:
                    .rows(
                        RowsPiece(
                            shard: place(), epoch: number(), from: version(), to: version(), base: version(),
                            isWhole: dice.chance(percent: 50), piece: UInt32(dice.below(3)),
                            isLast: dice.chance(percent: 50), purge: version(), rows: rows))
                case 5: .rowsTaken(shard: place(), epoch: number(), piece: UInt32(dice.below(3)), to: version())
                case 6: .rowsWanted([RowsRequest(shard: place(), epoch: number(), watermark: version())])
                default: .digests([ShardDigest(shard: place(), watermark: version(), count: 1, hash: number())])
                }
            let to = Int(dice.below(3))
            _ = turn(sets[to], batch: 20) {
                $0.handle(
                    message, from: Self.ids[(to + 1) % 3], generation: 1, batch: 20, now: 0)
                $0.tick(batch: 20, now: BootTime(milliseconds: Int64(dice.below(100_000))))
            }
        }
        #expect(sets.contains { $0.counters.unknownShards > 0 })
    }

    /// The nodes that an owner sends copies to in a turn with one write.
    private func copied(_ owner: ShardSet, batch: UInt64, now: BootTime, writes: Bool = true) -> [Int] {
        if writes { owner.write([write(1, [UInt8(batch)])], batch: batch, now: now) }
        owner.endTurn(batch: batch, now: now)
        let effects = owner.takeEffects()
        return [1, 2].filter { !messages(effects, to: $0).isEmpty }
    }

    @Test func oneReplicaGetsAChangeAtOnceAndTheOtherSoon() {
        let sets = [set(0, settings: ShardSettings()), set(1), set(2)]
        _ = placed(sets, entry(1, [0, 1, 2]))
        #expect(copied(sets[0], batch: 10, now: 0) == [1])
        sets[0].stored(upTo: 10, now: 1)
        #expect(copied(sets[0], batch: 11, now: 49, writes: false) == [])
        #expect(copied(sets[0], batch: 11, now: 50, writes: false) == [2])
    }

    @Test func theOtherReplicaStandsInForAnOwnDiskThatStalls() {
        let sets = [set(0, settings: ShardSettings()), set(1), set(2)]
        _ = placed(sets, entry(1, [0, 1, 2]))
        #expect(copied(sets[0], batch: 10, now: 0) == [1] && sets[0].nextDeadline ?? .distantFuture <= 10)
        #expect(copied(sets[0], batch: 11, now: 10, writes: false) == [2])
    }

    @Test func aReplicaThatOwesAResponseIsPassedOver() {
        let sets = [set(0, settings: ShardSettings()), set(1), set(2)]
        _ = placed(sets, entry(1, [0, 1, 2]))
        #expect(copied(sets[0], batch: 10, now: 0) == [1])
        #expect(copied(sets[0], batch: 11, now: 3) == [2])
    }

    @Test func aReportThatNamesEveryShardTwiceFitsAFrame() {
        let all = [1, 2].flatMap { epoch in (0...Shard.registry).map { Progress.ShardEpoch(shard: $0, epoch: epoch) } }
        #expect(Progress(released: all).fitted.released == all.filter { $0.epoch == 2 })
    }

    @Test func ofFiveReplicasThreeCommit() {
        let sets = (0..<5).map { set($0) }
        _ = placed(sets, entry(1, [0, 1, 2, 3, 4]))
        let written = turn(sets[0], batch: 10) { $0.write([write(1, [7])], batch: 10, now: 0) }
        _ = turn(sets[0], batch: 11) { $0.stored(upTo: 10, now: 0) }
        let isCommitted = [1, 2].map { node in
            let taken = turn(sets[node], batch: 10) {
                $0.handle(messages(written, to: node)[0], from: Self.ids[0], generation: 1, batch: 10, now: 0)
            }
            return turn(sets[0], batch: 11) {
                $0.handle(messages(taken, to: 0)[0], from: Self.ids[node], generation: 1, batch: 11, now: 0)
            }.contains(.committed(shard: shard, upTo: 10))
        }
        #expect(isCommitted == [false, true])
    }
}
