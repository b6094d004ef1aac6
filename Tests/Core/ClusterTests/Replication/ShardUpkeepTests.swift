import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCoreTypes
@testable import CarillonReplication

/// What keeps tables alike and small, and what an operator may force.
extension ShardSetTests {
    private func wrote(_ sets: [ShardSet], _ writes: [ShardWrite], batch: UInt64) -> [ShardEffect] {
        let effects = turn(sets[0], batch: batch) { $0.write(writes, batch: batch, now: 0) }
        return settle(sets, [(0, effects)], batch: batch)
    }

    private func ticked(_ sets: [ShardSet], _ now: Int64, batch: UInt64) -> [ShardEffect] {
        sets[0].tick(batch: batch, now: BootTime(milliseconds: now))
        sets[0].endTurn(batch: batch, now: BootTime(milliseconds: now))
        return settle(sets, [(0, sets[0].takeEffects())], batch: batch)
    }

    @Test func aStreamIsRenewedBeforeItsCountOverflows() {
        let sets = [set(0), set(1), set(2)]
        _ = placed(sets, entry(1, [0, 1, 2]))
        for peer in sets[0].peers { peer.stream |= 0xffff_fff0 }
        for (replica, id) in zip(sets, Self.ids).dropFirst() {
            replica.peer(Self.ids[0]).received = sets[0].peer(id).stream
        }
        _ = wrote(sets, [write(1, [7])], batch: 10)
        _ = ticked(sets, 100, batch: 20)
        _ = ticked(sets, 1_000, batch: 30)
        #expect(Self.ids[1...2].allSatisfy { !sets[0].peer($0).isStreamWornOut })
        #expect(sets.allSatisfy { $0.rows(of: shard).map(\.value) == [[7]] })
    }

    @Test func aRemovedPeerIsDroppedOnceNoShardNamesIt() {
        let sets = [set(0), set(1), set(2)]
        _ = placed(sets, entry(1, [0, 1, 2]))
        sets[0].removed = [Self.ids[2]]
        _ = ticked(sets, 0, batch: 10)
        #expect(sets[0].peers.map(\.node) == [Self.ids[1], Self.ids[2]])
        let rest = Array(sets.prefix(2))
        _ = placed(rest, entry(2, [0, 1]), batch: 20)
        _ = ticked(rest, 1_000, batch: 30)
        #expect(sets[0].peers.map(\.node) == [Self.ids[1]])
    }

    /// After a crash the owner would give the same versions to other changes, and take the learner to be in step.
    @Test func anOnlyReplicaTellsItsLearnerNothingBeforeItsPromiseIsDurable() {
        let owner = set(0)
        let entry = ShardEntry(epoch: 1, replicas: [Self.ids[0]], learners: [Self.ids[1]])
        _ = turn(owner, batch: 1) { $0.place(shard, entry: entry, batch: 1, now: 0) }
        owner.peerChanged(Self.ids[1], generation: 1, now: 0)
        #expect(messages(turn(owner, batch: 2) { $0.tick(batch: 2, now: 500) }, to: 1).isEmpty)
    }

    @Test(arguments: [.spoilt, .distrusted] as [ShardTable.Validity])
    func aDamagedTableIsNotTrustedForHavingBeenTheOnlyReplicaOnce(validity: ShardTable.Validity) {
        let owner = set(0)
        owner.shards[Int(shard)].table.validity = validity
        owner.place(shard, entry: entry(1, [0]), isReplayed: true, batch: 1, now: 0)
        _ = turn(owner, batch: 1) { $0.place(shard, entry: entry(2, [0, 1, 2]), batch: 1, now: 0) }
        #expect(!owner.isValid(shard))
    }

    /// Node 0 is lost. Node 1 has its change, and node 2, which takes over, has nothing.
    private func survivors() -> [ShardSet] {
        let sets = [set(0), set(1), set(2)]
        _ = placed(sets, ShardEntry(epoch: 1, replicas: [Self.ids[0]], learners: [Self.ids[1]]))
        _ = wrote(sets, [write(1, [7])], batch: 10)
        _ = ticked(sets, 100, batch: 11)
        return [set(0), sets[1], sets[2]]
    }

    /// Places the shard on node 2, and carries all messages but those that are lost.
    private func recover(_ sets: [ShardSet], loses: (ReplicationMessage) -> Bool = { _ in false }) -> [ShardEffect] {
        let entry = ShardEntry(epoch: 2, replicas: [Self.ids[2]], former: [ShardEntry.givenUp, Self.ids[1]])
        let effects = turn(sets[2], batch: 20) { $0.place(shard, entry: entry, batch: 20, now: 0) }
        return settle(sets, [(2, effects)], batch: 20, loses: loses)
    }

    /// Seed 126497: the shard began empty, although a learner had all its rows.
    @Test(arguments: [.fresh, .valid, .spoilt, .distrusted] as [ShardTable.Validity])
    func theBestSurvivorOfALossBecomesTheShard(own: ShardTable.Validity) {
        let sets = survivors()
        sets[2].shards[Int(shard)].table.validity = own
        #expect(recover(sets).contains(.activated(shard: shard, epoch: 2)))
        #expect(sets[2].rows(of: shard).map(\.value) == [[7]])
    }

    @Test func aSilentSurvivorIsAwaitedUntilItsLossIsAcceptedToo() {
        let sets = survivors()
        _ = recover(sets) { _ in true }
        #expect(sets[2].role(shard) == .owner(.asking))
        sets[2].acceptLoss(.max)
        _ = turn(sets[2], batch: 21) { $0.acceptLoss(shard) }
        #expect(sets[2].role(shard) == .owner(.opening))
    }

    @Test func aSurvivorWhoseTransferStallsIsNotPassedOver() {
        let sets = survivors()
        _ = recover(sets) { if case .rows = $0 { true } else { false } }
        sets[2].acceptLoss(shard)
        _ = turn(sets[2], batch: 21) { $0.tick(batch: 21, now: 5_000) }
        #expect(sets[2].role(shard) == .owner(.asking))
    }

    /// The next take-over would not know of the loss, and would send old states to phones that show newer ones.
    @Test func aLossIsNotConfirmedBeforeTheExpiryOfItsRecordsIsCommitted() {
        func confirms(_ effects: [ShardEffect]) -> Bool {
            effects.contains { if case .progress(let progress) = $0 { !progress.active.isEmpty } else { false } }
        }
        let sets = survivors()
        #expect(!confirms(recover(sets)))
        #expect(!confirms(turn(sets[2], batch: 21) { $0.reportAll() }))
        sets[2].noteAdopted(shard)
        sets[2].write([write(1, [8])], batch: 21, now: 0)
        #expect(!confirms(turn(sets[2], batch: 22) { $0.tick(batch: 22, now: 1_000) }))
        sets[2].stored(upTo: 22, now: 1_000)
        #expect(confirms(turn(sets[2], batch: 23) { $0.tick(batch: 23, now: 2_000) }))
    }

    @Test func learnersOfTheRegistryHearOfEveryChange() {
        let sets = [set(0), set(1), set(2)]
        let entry = ShardEntry(epoch: 1, replicas: [Self.ids[0], Self.ids[1]], learners: [Self.ids[2]])
        _ = placed(sets, entry, of: Shard.registry)
        func changed(_ effects: [ShardEffect]) -> [[[UInt8]?]] {
            effects.compactMap { if case .registryChanged(let rows, _) = $0 { rows.map(\.value) } else { nil } }
        }
        let row = ShardWrite(shard: Shard.registry, kind: 1, key: [1], value: [7])
        let written = wrote(sets, [row], batch: 10)
        #expect(changed(written) == [[[7]], [[7]]])
        let deletion = ShardWrite(shard: Shard.registry, kind: 1, key: [1], value: nil)
        let deleted = wrote(sets, [deletion], batch: 11)
        #expect(changed(deleted) == [[nil], [nil]])
        // The same row of another shard is nobody's business.
        _ = placed(sets, self.entry(1, [0, 1, 2]), batch: 12)
        let other = wrote(sets, [write(1, [7])], batch: 13)
        #expect(changed(other).isEmpty)
    }

    @Test func aNodeThatGivesUpTheRegistryTakesNoTokenForUnregistered() {
        let sets = [set(0), set(1), set(2)]
        let first = ShardEntry(epoch: 1, replicas: [Self.ids[0], Self.ids[1]], learners: [Self.ids[2]])
        _ = placed(sets, first, of: Shard.registry)
        _ = wrote(sets, [ShardWrite(shard: Shard.registry, kind: 1, key: [1], value: [7])], batch: 10)
        let effects = placed(sets, entry(2, [0, 1]), of: Shard.registry, batch: 11)
        let told = effects.filter { if case .registryChanged = $0 { true } else { false } }
        #expect(told == [.registryChanged([], isWhole: true)])
    }

    @Test func tombstonesGoWhenEverybodyHasPassedThem() {
        let sets = [set(0), set(1), set(2)]
        _ = placed(sets, entry(1, [0, 1, 2]))
        _ = ticked(sets, 0, batch: 10)
        _ = wrote(sets, [write(1, [7]), write(2, [8])], batch: 11)
        _ = wrote(sets, [write(1, nil)], batch: 12)
        #expect(sets.map(\.tombstoneCount) == [1, 1, 1])
        #expect(sets[0].rows(of: shard).count == 1)
        _ = ticked(sets, 10_000, batch: 13)
        #expect(sets.map(\.tombstoneCount) == [0, 0, 0])
        #expect(sets.map(\.counters.tombstonesDropped) == [1, 1, 1])
        #expect(sets[1].row(shard, named: RowContent(kind: 1, key: [1], value: nil)) == nil)
        #expect(Set(sets.map { $0.digest(shard) }).count == 1)
    }

    @Test func aSilentReplicaHoldsTombstonesUpForTheirLifeOnly() {
        var settings = Self.timeless
        settings.tombstoneMilliseconds = 30_000
        var sets = [set(0, settings: settings), set(1), set(2)]
        _ = placed(sets, entry(1, [0, 1, 2]))
        let silent = sets.removeLast()
        _ = ticked(sets, 0, batch: 10)
        _ = wrote(sets, [write(1, [7])], batch: 11)
        _ = wrote(sets, [write(1, nil)], batch: 12)
        _ = ticked(sets, 10_000, batch: 13)
        _ = ticked(sets, 20_000, batch: 14)
        #expect(sets[0].tombstoneCount == 1)
        _ = ticked(sets, 40_000, batch: 15)
        #expect(sets[0].tombstoneCount == 0)
        // What it missed is forgotten, so it gets the whole shard when it comes back.
        sets.append(silent)
        let next = entry(2, [0, 1, 2])
        _ = placed(sets, next, batch: 16)
        #expect(sets[0].counters.wholeTransfers == 1)
        #expect(Set(sets.map { $0.digest(shard) }).count == 1)
    }

    private func thousandDeletions(_ part: UInt8) -> [ShardWrite] {
        (0..<1_000).map { ShardWrite(shard: shard, kind: 1, key: [part] + String($0).utf8, value: nil) }
    }

    @Test func aSweepDropsManyTombstonesInSteps() {
        var sets = [set(0), set(1), set(2)]
        _ = placed(sets, entry(1, [0, 1, 2]))
        sets.removeLast()
        _ = ticked(sets, 0, batch: 10)
        for part in 11...15 as ClosedRange<UInt8> { _ = wrote(sets, thousandDeletions(part), batch: UInt64(part)) }
        for (time, left) in [(10_000, 5_000), (20_000, 3_000), (20_010, 3_000), (20_020, 1_000), (20_040, 0)] {
            _ = ticked(sets, Int64(time), batch: UInt64(time))
            #expect(sets.map(\.tombstoneCount) == [left, left])
        }
    }

    @Test func aWriteDropsOnlySomeOfManyTombstones() {
        let sets = [set(0)]
        _ = placed(sets, entry(1, [0]))
        for part in 1...5 as ClosedRange<UInt8> { sets[0].write(thousandDeletions(part), batch: 10, now: 0) }
        _ = settle(sets, [(0, [])], batch: 10)
        _ = wrote(sets, [write(1, [7])], batch: 11)
        #expect(sets[0].tombstoneCount == 3_000)
    }

    /// A producer creates names and has them forgotten as fast as it can.
    @Test func aReplicaThatMissesMoreThanThereIsIsGivenUp() {
        var sets = [set(0), set(1), set(2)]
        _ = placed(sets, entry(1, [0, 1, 2]))
        let silent = sets.removeLast()
        _ = ticked(sets, 0, batch: 10)
        for number in 0..<40 as Range<UInt8> {
            _ = wrote(sets, [write(number, [7]), write(100 + number, [7])], batch: UInt64(11 + number))
        }
        func delete(_ numbers: Range<UInt8>, batch: UInt64) {
            _ = wrote(sets, numbers.map { write($0, nil) }, batch: batch)
        }
        delete(0..<30, batch: 60)
        for time in 1...4 as ClosedRange<Int64> { _ = ticked(sets, time * 10_000, batch: UInt64(60 + time)) }
        #expect(sets.map(\.tombstoneCount) == [30, 30], "few are worth keeping")
        delete(30..<40, batch: 70)
        delete(100..<130, batch: 71)
        for time in 5...7 as ClosedRange<Int64> { _ = ticked(sets, time * 10_000, batch: UInt64(70 + time)) }
        #expect(sets.map(\.tombstoneCount) == [40, 40], "those that were there before, until they are few again")
        sets.append(silent)
        _ = placed(sets, entry(2, [0, 1, 2]), batch: 90)
        #expect(sets[0].counters.wholeTransfers == 1)
        #expect(Set(sets.map { $0.digest(shard) }).count == 1 && sets[2].rows(of: shard).count == 10)
    }

    @Test func aTableThatDiffersIsSentWhole() throws {
        let sets = [set(0), set(1)]
        _ = placed(sets, entry(1, [0, 1]))
        _ = ticked(sets, 0, batch: 10)
        // A fault on the way: the replica writes another key than the owner.
        let effects = turn(sets[0], batch: 11) { $0.write([write(1, [7])], batch: 11, now: 0) }
        guard case .copies(let stream, var sections) = try #require(messages(effects, to: 1).first) else {
            Issue.record("no copies")
            return
        }
        let row = try #require(sections[0].rows.first)
        sections[0].rows = [ShardRow(kind: row.kind, key: [99], version: row.version, value: row.value)]
        let response = turn(sets[1], batch: 11) {
            $0.handle(
                .copies(stream: stream, sections: sections), from: Self.ids[0], generation: 1, batch: 11, now: 0)
        }
        _ = settle(sets, [(1, response)], batch: 12)
        #expect(sets[0].digest(shard) != sets[1].digest(shard))
        let all = ticked(sets, 60_000, batch: 13)
        #expect(all.contains(.notice(.digestsDiffer(shard: shard, member: Self.ids[1]))))
        #expect(sets[0].counters.wholeTransfers == 1)
        #expect(sets[0].digest(shard) == sets[1].digest(shard))
        #expect(sets[1].rows(of: shard).map(\.key) == [[1]])
    }

    /// Gives a replica the rows 0 to 3 at the returned version, and a function that hands it a whole transfer's pieces.
    private func replicaAwaitingPieces() -> ([ShardSet], ShardVersion, (UInt32, [ShardRow]) -> [ShardEffect]) {
        let sets = [set(0), set(1)]
        _ = placed(sets, entry(1, [0, 1]))
        _ = wrote(sets, (0..<4 as Range<UInt8>).map { write($0, [7]) }, batch: 10)
        let version = sets[1].shards[Int(shard)].table.watermark
        func hand(_ number: UInt32, _ rows: [ShardRow]) -> [ShardEffect] {
            let piece = RowsPiece(
                shard: shard, epoch: 1, from: .zero, to: ShardVersion(epoch: 1, count: 9), base: .zero, isWhole: true,
                piece: number, isLast: number == 1, purge: .zero, rows: rows)
            return turn(sets[1], batch: 20) {
                $0.handle(.rows(piece), from: Self.ids[0], generation: 1, batch: 20, now: 0)
            }
        }
        return (sets, version, hand)
    }

    @Test func aWholeTransferWritesOnlyTheDifference() {
        let (sets, old, hand) = replicaAwaitingPieces()
        let new = ShardVersion(epoch: 1, count: 9)
        let rows = [
            ShardRow(kind: 1, key: [0], version: old, value: [7]),
            ShardRow(kind: 1, key: [1], version: old, value: [8]),
            ShardRow(kind: 1, key: [2], version: new, value: [7]),
            ShardRow(kind: 1, key: [4], version: new, value: nil),
        ]
        let effects = hand(0, Array(rows[..<2])) + hand(1, Array(rows[2...]))
        let writes = effects.flatMap { if case .store(let writes) = $0 { writes } else { [StoreWrite]() } }
        let keys: [[UInt8]] = [[3], [1], [2], [4], []]
        #expect(writes.map(\.key) == keys.map { StoredShard.key(shard: shard) + $0 })
        let table = sets[1].shards[Int(shard)].table
        #expect(
            table.rows.sorted { $0.content.key[0] < $1.content.key[0] }.map(\.traveling) == rows
                && table.watermark == new)
    }

    @Test func aWholeTransferIsRefusedIfTheTableChangesMeanwhile() {
        let (sets, old, hand) = replicaAwaitingPieces()
        _ = hand(0, [ShardRow(kind: 1, key: [0], version: old, value: [7])])
        _ = wrote(sets, [write(0, [8])], batch: 11)
        _ = hand(1, [])
        #expect(sets[0].digest(shard) == sets[1].digest(shard) && sets[1].counters.chunksDropped == 1)
    }

    @Test func aLargeShardTravelsInPieces() {
        var settings = ShardSettings()
        settings.chunkBytes = 256
        let sets = [set(0, settings: settings), set(1)]
        _ = placed(sets, entry(1, [0]))
        let writes = (0..<100 as Range<UInt8>).map { write($0, [UInt8](repeating: $0, count: 20)) }
        _ = wrote(sets, writes, batch: 10)
        let before = sets[0].counters.chunksSent
        let next = ShardEntry(epoch: 2, replicas: [Self.ids[0]], learners: [Self.ids[1]])
        let effects = placed(sets, next, batch: 11)
        #expect(sets[0].counters.chunksSent - before >= 20)
        let isInSync = sets[0].isInSync(shard, Self.ids[1])
        #expect(isInSync)
        #expect(sets[0].digest(shard) == sets[1].digest(shard))
        let rows = effects.compactMap { effect -> Int? in
            if case .send(.rows(let piece), _) = effect { piece.rows.count } else { nil }
        }
        #expect(rows.reduce(0, +) == 100 && (rows.max() ?? 0) <= 5)
        // It goes on in step.
        _ = wrote(sets, [write(200, [1])], batch: 12)
        #expect(sets[1].rows(of: shard).count == 101)
    }

    @Test(arguments: [1, 3, 20]) func aTransferOutlivesALostPiece(lost: Int) {
        var settings = Self.timeless
        settings.chunkBytes = 256
        let sets = [set(0, settings: settings), set(1)]
        _ = placed(sets, entry(1, [0]))
        _ = wrote(sets, (0..<100 as Range<UInt8>).map { write($0, [UInt8](repeating: $0, count: 20)) }, batch: 10)
        let next = ShardEntry(epoch: 2, replicas: [Self.ids[0]], learners: [Self.ids[1]])
        let first = sets.indices.map { node in
            (node, turn(sets[node], batch: 11) { $0.place(shard, entry: next, batch: 11, now: 0) })
        }
        var pieces = 0
        _ = settle(sets, first, batch: 11) { message in
            guard case .rows = message else { return false }
            pieces += 1
            return pieces == lost
        }
        #expect(pieces >= lost)
        for time in 1...8 as ClosedRange<Int64> { _ = ticked(sets, time * 10_000, batch: UInt64(11 + time)) }
        #expect(sets[0].digest(shard) == sets[1].digest(shard) && sets[1].rows(of: shard).count == 100)
        #expect(sets[0].counters.digestsDiffered == 0, "the comparison of digests has found nothing to repair")
    }

    @Test func copiesThatFitNoMessageTravelInSeveral() {
        var settings = Self.timeless
        settings.messageBytes = 200
        let sets = [set(0, settings: settings), set(1)]
        let shards: [UInt16] = [5, 6, 7]
        for shard in shards { _ = placed(sets, entry(1, [0, 1]), of: shard, batch: UInt64(shard)) }
        let value = [UInt8](repeating: 7, count: 100)
        let effects = wrote(sets, shards.map { ShardWrite(shard: $0, kind: 1, key: [1], value: value) }, batch: 10)
        let sections = messages(effects, to: 1).compactMap { message -> Int? in
            if case .copies(_, let sections) = message { sections.count } else { nil }
        }
        #expect(sections == [1, 1, 1])
        #expect(shards.allSatisfy { effects.contains(.committed(shard: $0, upTo: 10)) })
    }

    @Test func aReplicaThatOwesTooManyBytesIsCaughtUpLater() {
        var settings = Self.timeless
        settings.replicationBytesMax = 250
        let sets = [set(0, settings: settings), set(1)]
        _ = placed(sets, entry(1, [0, 1]))
        // Neither change reaches the replica.
        for key in 0..<2 as Range<UInt8> {
            #expect(sets[0].counters.streamsLost == 0)
            _ = turn(sets[0], batch: 10) {
                $0.write([write(key, [UInt8](repeating: 7, count: 100))], batch: 10, now: 0)
            }
        }
        #expect(sets[0].counters.streamsLost == 1)
        for time in 1...3 as ClosedRange<Int64> { _ = ticked(sets, time * 1000, batch: UInt64(10 + time)) }
        #expect(sets[0].digest(shard) == sets[1].digest(shard) && sets[1].rows(of: shard).count == 2)
    }
}
