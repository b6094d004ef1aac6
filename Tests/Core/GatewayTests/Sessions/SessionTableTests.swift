import CarillonClockLiterals
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonGateway

@Suite struct SessionTableTests {
    private func session(
        _ identity: UInt8, user: String = "scores", role: Role = .producer, heardAt: BootTime = 0
    ) -> Session {
        Session(
            Principal(user: user, credential: user + "#key", role: role),
            connection: Connection(number: UInt64(identity), route: [identity]), allowance: Allowance(.unlimited),
            credit: NodeCredit(credit: 10), heardAtMilliseconds: heardAt)
    }

    private func open(_ table: inout SessionTable, _ session: Session, now: Int64 = 0) -> Bool {
        table.open(session, now: BootTime(milliseconds: now))
    }

    private func find(_ table: inout SessionTable, _ identity: UInt8) -> Session? {
        table.session(of: UInt64(identity))
    }

    @Test func aConnectionHasOneSession() {
        var table = SessionTable(capacity: 10)
        let (first, again) = (session(1), session(1))
        #expect(open(&table, first) && first.serial != 0)
        #expect(find(&table, 1) === first && table[first.serial] === first)
        #expect(open(&table, again) && again.serial != first.serial)
        #expect(find(&table, 1) === again && table[first.serial] == nil && table.count == 1)
        table.close(first)
        #expect(find(&table, 1) === again, "closing what was replaced closes nothing")
        table.close(again)
        table.close(again)
        #expect(find(&table, 1) == nil && table[again.serial] == nil && table.count == 0)
    }

    @Test func aFullTableGivesUpOnlyWhoIsSilentForLong() {
        var table = SessionTable(capacity: 2)
        let (silent, lively) = (session(1, heardAt: 0), session(2, heardAt: 50_000))
        #expect(open(&table, silent) && open(&table, lively, now: 50_000))
        #expect(find(&table, 1) === silent)
        #expect(!open(&table, session(3), now: SessionTable.silentMilliseconds))
        #expect(table.count == 2)
        let late = session(3, heardAt: 60_001)
        #expect(open(&table, late, now: SessionTable.silentMilliseconds + 1))
        #expect(find(&table, 1) == nil && table[silent.serial] == nil)
        #expect(table.serials == [lively.serial, late.serial])
    }

    @Test func aConnectionMayReopenItsSessionWhenTheTableIsFull() {
        var table = SessionTable(capacity: 1)
        #expect(open(&table, session(1)) && open(&table, session(1)))
        #expect(!open(&table, session(2)))
    }

    @Test func whoWatchesOrMendsTheNodeGetsIntoAFullTableAndKeepsHisPlace() {
        var table = SessionTable(capacity: 1)
        #expect(open(&table, session(1)))
        #expect(open(&table, session(2, user: "ops", role: .admin)))
        #expect(open(&table, session(3, user: "watch", role: .reader)))
        #expect(open(&table, session(4, heardAt: 90_000), now: 90_000))
        #expect(find(&table, 1) == nil && find(&table, 2) != nil && find(&table, 3) != nil)
    }

    @Test func receiptsFindTheLiveliestConnectionOfTheirProducer() {
        var table = SessionTable(capacity: 10)
        let newer = session(2, user: "a", heardAt: 2)
        #expect(open(&table, session(1, user: "a", heardAt: 1)) && open(&table, newer))
        #expect(open(&table, session(3, user: "b", heardAt: 3)))
        #expect(table.newest(user: Array("a".utf8)) === newer)
        #expect(table.newest(user: Array("c".utf8)) == nil)
    }

    @Test func ofEquallyLivelySessionsReceiptsFindTheLastThatIsOpen() {
        var table = SessionTable(capacity: 10)
        let all = (1...8).map { session($0) }
        for session in all { #expect(open(&table, session)) }
        for session in all.reversed() {
            #expect(table.newest(user: session.userBytes) === session)
            table.close(session)
        }
        #expect(table.newest(user: all[0].userBytes) == nil)
    }

    @Test(arguments: [0, SessionTable.lostMilliseconds + 1])
    func aListenersSessionIsNoneOfItsUsersConnections(now: Int64) {
        var table = SessionTable(capacity: 10)
        let listener = session(1)
        listener.isGreetedByListener = true
        #expect(open(&table, listener))
        #expect(
            table.makeRoom(for: session(2), most: 1, now: BootTime(milliseconds: now)) && find(&table, 1) === listener)
    }
}
