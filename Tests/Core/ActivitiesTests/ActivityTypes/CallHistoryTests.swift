import CarillonActivityTypes
import CarillonPrimitives
import Testing
import Wire

/// Which dispute a name shows when late calls follow one that needs a repair.
@Suite struct CallHistoryTests {
    private let straggler = Dispute(.runEnded, .reset, isLate: true)
    private var history = CallHistory()

    /// Returns the dispute that is shown afterwards.
    @discardableResult
    private mutating func record(_ dispute: Dispute, isOvertaken: Bool = false, minute: Int64) -> Dispute? {
        history.record(dispute, isOvertaken: isOvertaken, now: WallTime(milliseconds: minute * 60_000))
        return history.dispute
    }

    @Test mutating func aRefusedEndStaysInViewHoweverLongLateCallsGoOn() {
        record(Dispute(.revision, .end), minute: 0)
        let shown = (30..<34).map { record(straggler, minute: $0)?.cause }
        #expect(shown == [.revision, .revision, .revision, .revision])
    }

    @Test mutating func anEndOfAnotherRunYieldsOnlyToTheThirdLateCall() {
        record(Dispute(.otherRun, .end), minute: 0)
        let shown = (30..<33).map { record(straggler, minute: $0)?.cause }
        #expect(shown == [.otherRun, .otherRun, .runEnded])
    }

    @Test(arguments: [false, true]) mutating func aLowerRevisionIsLateUnlessCallsAreBeingRefused(areRefused: Bool) {
        if areRefused { record(Dispute(.attributesType, .remove), minute: 0) }
        let shown = record(Dispute(.revision, .reset), isOvertaken: true, minute: 1)
        #expect(shown?.cause == .revision && shown?.isLate == !areRefused)
    }
}
