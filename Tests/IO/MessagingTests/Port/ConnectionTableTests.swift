import Testing

@testable import Messaging

@Suite struct ConnectionTableTests {
    private func change(_ number: UInt64, ended: Bool = false) -> ProducerPort.Change {
        let connection = ProducerPort.Connection(number: number, userID: "scores")
        return ended ? .ended(connection) : .heard(connection)
    }

    @Test func aDescriptorIsUsedAgain() {
        var table = ConnectionTable()
        table.accepted(7, from: nil, at: 0)
        #expect(table.unheardCount == 1 && !table.read(1, bytes: 10))
        table.noteReceived(1, of: "scores", as: [1], on: 7)
        #expect(table.isOpen(1) && table.read(1, bytes: 10) && table.unheardCount == 0)
        table.closed(7)
        table.accepted(7, from: nil, at: 1)
        table.noteReceived(2, of: "scores", as: [1], on: 7)
        table.noteReceived(1, of: "scores", as: [1], on: 7)
        #expect(!table.isOpen(1) && table.isOpen(2), "what was left of the first came late")
        #expect(table.takeChanges() == [change(1), change(1, ended: true), change(2)])
        #expect(table.takeChanges().isEmpty)
    }

    @Test func anEnvelopeDoesNotPassToTheNextConnectionOnItsDescriptor() {
        var table = ConnectionTable()
        table.accepted(7, from: nil, at: 0)
        table.noteReceived(1, of: "scores", as: [1], on: 7)
        table.setEnvelope([[9], []], of: 1)
        #expect(table.open[7]?.envelope == [[9], []])
        table.noteReceived(2, of: "scores", as: [2], on: 7)
        table.setEnvelope([[8], []], of: 1)
        #expect(table.open[7]?.envelope == [] && table.unheardCount == 0)
        #expect(table.takeChanges() == [change(1), change(1, ended: true), change(2)])
    }

    @Test func aConnectionThatClosedUnheardIsForgottenOnceAllIsRead() {
        var table = ConnectionTable(numbersAreDescriptors: false)
        table.accepted(7, from: nil, at: 0)
        table.closed(7)
        #expect(table.recentlyClosed.hasUnheard(on: 7))
        table.recentlyClosed.forgetUnheard()
        #expect(!table.recentlyClosed.hasUnheard(on: 7))
    }

    @Test(arguments: [false, true]) func aClosedNumberPassesOnOnlyWithoutCurve(numbersAreDescriptors: Bool) {
        var table = ConnectionTable(numbersAreDescriptors: numbersAreDescriptors)
        table.accepted(7, from: nil, at: 0)
        table.noteReceived(7, of: "", as: [1], on: 7)
        table.closed(7)
        #expect(table.recentlyClosed[7]?.wasCut == false && !table.recentlyClosed.hasUnheard(on: 7))
        table.accepted(7, from: nil, at: 1)
        #expect((table.recentlyClosed[7] == nil) == numbersAreDescriptors)
    }

    @Test func onlyTheLatestClosedConnectionsAreRemembered() {
        var closed = ClosedConnections()
        let size = UInt64(ClosedConnections.generationSize)
        for number in 0...2 * size { closed.identify(number, on: 7) }
        #expect(closed[size - 1] == nil && closed[size] != nil)
    }

    @Test func whoIsGoneIsNotHeard() {
        var table = ConnectionTable()
        table.accepted(7, from: nil, at: 0)
        table.closed(7)
        table.noteReceived(1, of: "scores", as: [1], on: 7)
        #expect(!table.isOpen(1) && table.takeChanges().isEmpty && table.unheardCount == 0)
    }
}
