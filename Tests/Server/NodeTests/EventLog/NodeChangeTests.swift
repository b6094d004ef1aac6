import CarillonAPI
import Testing
import Wire

@testable import CarillonNode

@Suite struct NodeChangeTests {
    private func row(_ state: MemberState, run: UInt64 = 1, id: UInt64 = 1) -> MemberRow {
        let member = Member(
            id: NodeID(high: 1, low: id), incarnation: Incarnation(generation: run), name: "n2", control: "", data: "")
        return MemberRow(member: member, state: state)
    }

    private func changes(_ views: [MemberRow]...) -> [NodeChange] {
        var watch = NodeChanges()
        return views.flatMap { watch.changes(in: $0).map(\.change) }
    }

    @Test func eachOutageAndReturnIsRecordedOnce() {
        let (alive, dead, again) = ([row(.alive)], [row(.dead)], [row(.alive, run: 2)])
        #expect(changes(alive, [row(.suspect)], dead, dead, again, again) == [.silent, .restarted])
        #expect(changes(alive, dead, alive) == [.silent, .reconnected])
        #expect(changes(alive, [row(.left)], dead, again) == [.stopped, .restarted])
        #expect(changes(alive, again) == [.restarted])
    }

    @Test func aSuspicionOrAFirstSightIsNoChange() {
        #expect(changes([row(.alive)], [row(.suspect)], [row(.alive)]).isEmpty)
        #expect(changes([], [row(.dead)], [row(.alive)]).isEmpty)
    }

    @Test func aNodeWithANewDiskIsTheSameNode() {
        let both = [row(.alive, run: 2, id: 2), row(.dead)]
        #expect(changes([row(.alive)], [row(.dead)], both, both.reversed()) == [.silent, .restarted])
    }

    /// The kind is one that every release reads, and the node's name outlasts those of activities and users.
    @Test(arguments: NodeChange.allCases) func anEntryIsNoFailureAndKeepsItsNode(change: NodeChange) {
        let entry = LoggedEvent(change, of: "n2", seenBy: "n1", at: 1)
        #expect(entry.cause.kind == .admin && !entry.cause.needsAttention && !entry.hasNames && entry.about == "n2")
    }
}
