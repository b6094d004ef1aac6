import CarillonActivityTypes
import CarillonClockLiterals
import CarillonCoreTypes
import CarillonMembership
import CarillonOwner
import CarillonPrimitives
import Codes
import Testing
import Wire

@testable import CarillonCluster

/// Tests the parts of `NodeCore` without a running node, and its lifecycle.
@Suite struct NodePartsTests {
    private let settings = NodeCoreSettings(
        core: OwnerSettings(apps: ["shop"]), clusterName: "test", voters: ["n1"])
    private let node = NodeDescription(name: "n1", control: "", data: "", producers: "")
    private let now = Moment(wallMilliseconds: 1_800_000_000_000, bootMilliseconds: 1_000)
    private let randomBytes: [UInt8] = Array(1...64)

    private func newIdentity() throws -> NodeIdentity {
        try StoreLoader().nextIdentity(randomBytes: randomBytes, now: now).get()
    }

    private func effects(of outbox: Outbox) -> [NodeEffect] {
        var effects: [NodeEffect] = []
        outbox.takeEffects(into: &effects)
        return effects
    }

    @Test func outboxHoldsAnEffectUntilEarlierWritesAreDurable() throws {
        let (outbox, row) = (Outbox(settings), try newIdentity().write)
        outbox.write([row])
        outbox.emitWhenDurable(.drained)
        outbox.closeBatch()
        #expect(effects(of: outbox) == [.store(batch: 1, writes: [row], isRetry: false)])
        #expect(outbox.stored(upTo: 1, now: 0))
        #expect(effects(of: outbox) == [.drained])
    }

    @Test func storeLoaderKeepsTheIDAndRaisesTheGeneration() throws {
        let (first, store) = (try newIdentity(), StoreLoader())
        store.restore(kind: StoredKind.node.rawValue, key: first.write.key, value: try #require(first.write.value))
        let second = try store.nextIdentity(randomBytes: [], now: now).get()
        #expect(second.id == first.id)
        #expect(second.generation == first.generation + 1)
    }

    @Test(arguments: [false, true]) func removalIsReportedOnceUnlessDraining(isDraining: Bool) {
        let outbox = Outbox(settings)
        let removal = Removal(outbox)
        if isDraining { removal.noteDrain() }
        removal.noteOwnRemoval()
        removal.noteOwnRemoval()
        let expected: [NodeEffect] = isDraining ? [] : [.clusterNotice(.removed)]
        #expect(removal.hasLeft && removal.isRemoved != isDraining)
        #expect(effects(of: outbox) == expected)
    }

    @Test func backupCutoffOnlyMovesBack() {
        let owner = OwnerCore(settings: settings.core, admission: settings.admission)
        let backup = BackupRestore(owner, isRestored: true, now: 100)
        #expect(owner.retiresBefore == .distantFuture)
        backup.dateRestoredStart(clockMilliseconds: 5_000)
        backup.dateRestoredStart(clockMilliseconds: 9_000)
        #expect(owner.retiresBefore == 5_100)
    }

    @Test func directoryMarkMustBeDurableBeforeItIsAnnounced() throws {
        let (identity, outbox, log) = (try newIdentity(), Outbox(settings), ClusterLog(entriesKept: 8))
        let membership = Membership(
            settings: settings.membership, clusterName: "test", me: node.member(identity), seeds: [], random: 1)
        let owner = OwnerCore(settings: settings.core, admission: settings.admission)
        let directory = DataDirectory(
            settings, membership, log, outbox, PeerSender(identity.id, membership, log, outbox),
            PeerTrust(membership, log), BackupRestore(owner, isRestored: false, now: 0), identity: identity)
        directory.beginDirectoryCheck(among: VoterSet(voters: [identity.id]), now: 0)
        outbox.closeBatch()
        #expect(outbox.stored(upTo: 1, now: 0))
        let later = now.advanced(byMilliseconds: settings.markMilliseconds)
        directory.watchDirectory(now: later)
        outbox.closeBatch()
        directory.watchDirectory(now: later)
        #expect(membership.me.mark == 0)
        #expect(outbox.stored(upTo: 2, now: 0))
        directory.watchDirectory(now: later)
        #expect(membership.me.mark == 1)
    }

    @Test func coreThatRefusedToStartIgnoresInput() {
        let core = NodeCore(settings: settings, description: node, random: 1)
        #expect(core.finishRestore(randomBytes: [], now: now).first?.code == .noRandomness)
        #expect(core.finishRestore(randomBytes: randomBytes, now: now).isEmpty)
        core.handle(.drain(isFinal: false), now: now)
        core.endTurn(now: now)
        var effects: [NodeEffect] = []
        core.takeEffects(into: &effects)
        #expect(effects.isEmpty && core.id == nil && core.nextDeadline == nil)
    }
}
