import CarillonClockLiterals
import CarillonPrimitives
import Testing

@testable import CarillonConsensus

@Suite struct ConsensusPeerTests {
    /// Entries that a member has lost must not count towards a commit.
    @Test(arguments: [(99, 9), (100, 4)] as [(Int64, UInt64)])
    func onlyARejectionOfTheLatestAppendLowersTheMatchIndex(round: Int64, matchIndex: UInt64) {
        var peer = ConsensusPeer(nextIndex: 10)
        peer.agreed(upTo: 9)
        peer.noteReceived(100)
        peer.rejected(hint: 4, round: BootTime(milliseconds: round))
        #expect(peer.matchIndex == matchIndex && peer.nextIndex == matchIndex + 1)
    }
}
