import CarillonActivityTypes
import Testing
import Wire

/// The starts that began a key's instances.
@Suite struct OpeningsTests {
    private func opening(_ id: UInt8, instance: UInt32) -> RememberedEvent {
        var opening = RememberedEvent()
        (opening.idHash, opening.instance) = (EventID.mark(of: [id]), instance)
        (opening.payloadHash, opening.version, opening.dueAt) = (7, 8, 9)
        return opening
    }

    private func runs(_ ids: [UInt8]) -> Openings { Openings(zip(ids, 1...).map { opening($0, instance: $1) }) }

    @Test func onlyTheSameIDInTheSameInstanceIsADuplicate() {
        let all = [opening(1, instance: 1), opening(2, instance: 1), opening(1, instance: 2)]
        var openings = Openings()
        for opening in all + all { openings.add(opening) }
        #expect(openings.all == all)
        #expect(Openings(stored: openings.stored[...]) == openings)
        #expect(Openings(stored: openings.stored.dropLast()) == nil)
    }

    @Test func anIDMeansItsLatestInstanceUnlessOneIsNamed() {
        let found = [nil, 1, 2].map { runs([1, 2, 1, 3]).find(id: [1], instance: $0)?.instance }
        #expect(found == [3, 1, nil])
    }

    @Test func onlyTheNewestOfSeveralInstancesCanHaveItsOwnID() {
        #expect([1, 2, 3].map(runs([1, 2]).hasOwnID) == [false, true, false])
        #expect(!runs([1]).hasOwnID(1) && !runs([1, 2, 1]).hasOwnID(3))
    }
}
