import Codes
import Testing

@testable import CarillonGateway

@Suite struct ProducerBookTests {
    private func book(_ change: (inout ListenerLimits) -> Void = { _ in }) -> ProducerBook {
        var caller = CallerLimits.unlimited
        (caller.sessions, caller.requestsPerSecond) = (64, 50_000)
        var scores = ListenerLimits(caller: caller, connectionsPerMinute: 60, httpRequests: 256, waitingBytes: 64 << 20)
        var others = scores
        others.connectionsPerMinute = 120
        change(&scores)
        return ProducerBook(limits: ["scores": scores], otherLimits: others)
    }

    private func connection(
        _ descriptor: Int32, _ name: String?, waiting: Int = 0, acceptedAt: Int64 = 0
    ) -> ProducerBook.Connection {
        .init(descriptor: descriptor, name: name, acceptedAt: acceptedAt, waitingBytes: waiting)
    }

    private func refused(_ book: ProducerBook, _ name: String, _ limit: CallerLimit) -> UInt64 {
        book.reports.first { $0.name == name }?.refused.first { $0.limit == limit }?.count ?? 0
    }

    @Test func connectionsAreLimitedByName() {
        var book = book { ($0.caller.sessions, $0.connectionsPerMinute) = (2, 100_000) }
        var allowed: [UInt64] = []
        for number in 1...9 as ClosedRange<UInt64> where book.allows(number, of: "scores", now: Int64(number)) {
            allowed.append(number)
            book.heard(number, of: "scores")
        }
        #expect(allowed == [1, 2, 3, 4], "twice as many as have sessions, so that the others can be told")
        #expect(refused(book, "scores", .connections) == 5)
        #expect(book.allows(10, of: "other", now: 10) == true)
        book.ended("scores")
        #expect(book.allows(11, of: "scores", now: 11) == true)
    }

    /// libzmq connects the workers of a producer again when the node is back, and they have nothing to say.
    @Test func whoSaysNothingStaysUpToANumber() {
        var book = book { ($0.caller.sessions, $0.connectionsPerMinute) = (3, 100_000) }
        let silent = (1...3).map { connection($0, nil, acceptedAt: Int64($0)) }
        for number in 1...3 as ClosedRange<UInt64> {
            #expect(book.allows(number, of: "scores", as: "scores key", now: Int64(number)) == true)
        }
        #expect(book.excess(silent, now: 86_400_000) == [])
        #expect(book.allows(4, of: "scores", now: 86_400_000) == false)
        #expect(book.silentCount(of: "scores", as: "scores key") == 3, "his key is in use")
        #expect(book.silentCount(of: "scores", as: "scores next") == 0)
        #expect(book.allows(5, of: "other", now: 86_400_000) == true)
        #expect(book.excess([], now: 86_410_000) == [])
        #expect(book.allows(6, of: "scores", now: 86_410_000) == true, "the three have ended")
    }

    /// After a node was started again all come at once; then the workers of one are started anew, and the other one's
    /// have still nothing to say.
    @Test func whatAnotherOneLeavesOpenKeepsNobodyOut() {
        var book = book { ($0.caller.sessions, $0.connectionsPerMinute) = (3, 100_000) }
        for number in 1...3 as ClosedRange<UInt64> {
            #expect(book.allows(number, of: "scores", as: "scores key", now: 10) == true)
        }
        #expect(book.allows(4, of: "other", as: "other key", now: 11) == true)
        let all = (1...4).map { connection($0, nil, acceptedAt: 9) }
        #expect(book.excess(all, now: 10_000) == [])
        #expect(book.allows(5, of: "scores", now: 10_001) == false)
        #expect(book.excess([all[3]], now: 20_000) == [])
        #expect(book.silentCount(of: "scores", as: "scores key") == 1, "one is open, and nobody knows whose it is")
        #expect(book.silentCount(of: "other", as: "other key") == 1)
        for number in 6...8 as ClosedRange<UInt64> {
            #expect(book.allows(number, of: "scores", now: 20_001) == true)
        }
        #expect(book.allows(9, of: "scores", now: 20_002) == false)
    }

    /// An attacker can delay a handshake to choose when it is let in, and so which other caller falls under suspicion.
    @Test func nobodyHasToWaitForWhatAnotherOneMayHaveDone() {
        var book = book()
        let acceptedAt: Int64 = 100_000
        #expect(book.allows(1, of: "honest", now: acceptedAt + 1) == true)
        #expect(book.allows(2, of: "scores", now: acceptedAt + 4_300) == true)
        let flood = connection(9, nil, waiting: ProducerBook.unheardBytesMax + 1000, acceptedAt: acceptedAt)
        #expect(book.excess([flood], now: acceptedAt + 4_400) == [9], "it is cut all the same")
        #expect(book.allows(3, of: "honest", now: acceptedAt + 4_500) == true)
        #expect(book.allows(4, of: "scores", now: acceptedAt + 4_500) == true)
    }

    @Test func whoHidesBehindOthersHasToWaitInTheEnd() {
        var book = book()
        var allowed = (scores: 0, honest: 0)
        for number in 1...131 as ClosedRange<UInt64> {
            let now = Int64(number) * 20_000
            if book.allows(1000 + number, of: "honest", now: now) { allowed.honest += 1 }
            if book.allows(number, of: "scores", now: now) {
                allowed.scores += 1
                let flood = connection(9, nil, waiting: ProducerBook.unheardBytesMax + 1, acceptedAt: now)
                _ = book.excess([flood], now: now + 20)
            }
            book.heard(1000 + number, of: "honest")
            book.ended("honest")
        }
        #expect(allowed.scores == 129 && allowed.honest == 131)
        let names = book.recentFloods(now: 3_000_000)?.names
        #expect(names == ["honest", "scores"])
    }

    @Test func aKeyWithTooManyHiddenConnectionsIsShutOutByTheLimitOfItsName() {
        var book = book { $0.caller.sessions = 100 }
        for name in ["scores", "other"] {
            #expect(book.allowsCaller(1, of: name, as: "\(name) key", now: 0) == true)
            for _ in 0..<70 { book.hidden.noteHidden(with: "\(name) key") }
        }
        #expect(book.shutOut == ["other key"])
        #expect(book.allowsCaller(2, of: "other", as: "other key", now: 1) == false)
        #expect(book.allowsCaller(3, of: "other", as: "other next", now: 1) == true)
        #expect(book.allowsCaller(4, of: "scores", as: "scores key", now: 1) == true)
    }

    @Test func theConnectionThatHoldsMostIsCutFirst() {
        var book = book { $0.waitingBytes = 1000 }
        let all = [
            connection(1, "scores", waiting: 300), connection(2, "scores", waiting: 600),
            connection(3, "scores", waiting: 400), connection(4, "other", waiting: 9000),
        ]
        #expect(book.excess(all, now: 0) == [2])
        #expect(refused(book, "scores", .waitingBytes) == 1 && refused(book, "other", .waitingBytes) == 0)
    }

    @Test func overHTTPRequestsHaveALimitOfTheirOwn() {
        var book = book { ($0.httpRequests, $0.waitingBytes) = (2, 1000) }
        #expect(book.countRequest(of: "other", connections: 100, bytes: 0, now: 0) == nil)
        #expect(book.countRequest(of: "scores", connections: 2, bytes: 1000, now: 0) == nil)
        #expect(
            book.countRequest(of: "scores", connections: 3, bytes: 0, now: 0)?.detail
                == "scores has reached its limit `http_requests` = 2")
        #expect(book.countRequest(of: "scores", connections: 1, bytes: 1001, now: 0)?.place == "waiting_bytes")
        #expect(refused(book, "scores", .httpRequests) == 1 && refused(book, "scores", .waitingBytes) == 1)
    }

    /// Days of heartbeats look like bytes that nobody reads.
    @Test func heartbeatsAreNoFlood() {
        var book = book { $0.waitingBytes = 1000 }
        #expect(book.excess([connection(1, "scores", waiting: 1_400_000)], now: 86_400_000) == [])
        #expect(book.excess([connection(1, nil, waiting: 1_400_000)], now: 86_400_000) == [], "nor of who is silent")
    }

    @Test func whoeverSentWhatCannotBeReadHasToWaitLongerEachTime() {
        var book = book()
        var now: Int64 = 1_000_000
        var waits: [Int64] = []
        for number in 1...9 as ClosedRange<UInt64> {
            #expect(book.allows(number, of: "scores", now: now + 3) == true)
            #expect(book.allows(100 + number, of: "honest", now: now + 4) == true)
            book.heard(100 + number, of: "honest")
            let flood = connection(9, nil, waiting: ProducerBook.unheardBytesMax + 1, acceptedAt: now)
            #expect(book.excess([flood], now: now + 20) == [9])
            let begin = now
            while !book.allows(50, of: "scores", now: now) { now += 60_000 }
            book.heard(50, of: "scores")
            waits.append((now - begin) / 60_000)
            #expect(book.allows(200 + number, of: "honest", now: begin + 21) == true)
            book.heard(200 + number, of: "honest")
        }
        #expect(waits == [2, 5, 17, 65, 257, 1025, 1441, 1441, 1441])
    }

    @Test func everyHTTPRequestCountsTowardsTheRate() {
        var book = book { $0.caller.requestsPerSecond = 2 }
        let limits = [0, 0, 0, 500].map { book.countRequest(of: "scores", connections: 1, bytes: 0, now: $0)?.place }
        #expect(limits == [nil, nil, "requests_per_second", nil])
    }
}
