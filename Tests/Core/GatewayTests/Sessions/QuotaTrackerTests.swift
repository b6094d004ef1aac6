import CarillonClockLiterals
import CarillonPrimitives
import Codes
import Testing

@testable import CarillonGateway

@Suite struct QuotaTrackerTests {
    private func tracker(_ change: (inout ListenerLimits) -> Void = { _ in }) -> QuotaTracker {
        var caller = CallerLimits.unlimited
        (caller.sessions, caller.requestsPerSecond) = (64, 50_000)
        var scores = ListenerLimits(caller: caller, connectionsPerMinute: 60, httpRequests: 256, waitingBytes: 64 << 20)
        var others = scores
        others.connectionsPerMinute = 120
        change(&scores)
        return QuotaTracker(limits: ["scores": scores], otherLimits: others)
    }

    private func connection(
        _ descriptor: Int32, name: String?, waiting: Int = 0, acceptedAt: BootTime = 0
    ) -> QuotaTracker.Connection {
        .init(descriptor: descriptor, name: name, acceptedAt: acceptedAt, waitingBytes: waiting)
    }

    private func refused(_ tracker: QuotaTracker, _ name: String, _ limit: CallerLimit) -> UInt64 {
        tracker.reports.first { $0.name == name }?.refused.first { $0.limit == limit }?.count ?? 0
    }

    @Test func connectionsAreLimitedByName() {
        var tracker = tracker { ($0.caller.sessions, $0.connectionsPerMinute) = (2, 100_000) }
        var allowed: [UInt64] = []
        for number in 1...9 as ClosedRange<UInt64>
        where tracker.allows(number, of: "scores", now: BootTime(milliseconds: Int64(number))) {
            allowed.append(number)
            tracker.noteReceived(number, of: "scores")
        }
        #expect(allowed == [1, 2, 3, 4], "twice as many as have sessions, so that the others can be told")
        #expect(refused(tracker, "scores", .connections) == 5)
        #expect(tracker.allows(10, of: "other", now: 10) == true)
        tracker.ended("scores")
        #expect(tracker.allows(11, of: "scores", now: 11) == true)
    }

    /// libzmq connects the workers of a producer again when the node is back, and they have nothing to say.
    @Test func whoSaysNothingStaysUpToANumber() {
        var tracker = tracker { ($0.caller.sessions, $0.connectionsPerMinute) = (3, 100_000) }
        let silent = (1...3).map { connection($0, name: nil, acceptedAt: BootTime(milliseconds: Int64($0))) }
        for number in 1...3 as ClosedRange<UInt64> {
            #expect(
                tracker.allows(number, of: "scores", as: "scores key", now: BootTime(milliseconds: Int64(number)))
                    == true)
        }
        #expect(tracker.excess(silent, now: 86_400_000) == [])
        #expect(tracker.allows(4, of: "scores", now: 86_400_000) == false)
        #expect(tracker.silentCount(of: "scores", as: "scores key") == 3, "his key is in use")
        #expect(tracker.silentCount(of: "scores", as: "scores next") == 0)
        #expect(tracker.allows(5, of: "other", now: 86_400_000) == true)
        #expect(tracker.excess([], now: 86_410_000) == [])
        #expect(tracker.allows(6, of: "scores", now: 86_410_000) == true, "the three have ended")
    }

    /// After a node was started again all come at once; then the workers of one are started anew, and the other one's
    /// have still nothing to say.
    @Test func whatAnotherOneLeavesOpenKeepsNobodyOut() {
        var tracker = tracker { ($0.caller.sessions, $0.connectionsPerMinute) = (3, 100_000) }
        for number in 1...3 as ClosedRange<UInt64> {
            #expect(tracker.allows(number, of: "scores", as: "scores key", now: 10) == true)
        }
        #expect(tracker.allows(4, of: "other", as: "other key", now: 11) == true)
        let all = (1...4).map { connection($0, name: nil, acceptedAt: 9) }
        #expect(tracker.excess(all, now: 10_000) == [])
        #expect(tracker.allows(5, of: "scores", now: 10_001) == false)
        #expect(tracker.excess([all[3]], now: 20_000) == [])
        #expect(tracker.silentCount(of: "scores", as: "scores key") == 1, "one is open, and nobody knows whose it is")
        #expect(tracker.silentCount(of: "other", as: "other key") == 1)
        for number in 6...8 as ClosedRange<UInt64> {
            #expect(tracker.allows(number, of: "scores", now: 20_001) == true)
        }
        #expect(tracker.allows(9, of: "scores", now: 20_002) == false)
    }

    /// An attacker can delay a handshake to choose when it is let in, and so which other caller falls under suspicion.
    @Test func nobodyHasToWaitForWhatAnotherOneMayHaveDone() {
        var tracker = tracker()
        let acceptedAt: BootTime = 100_000
        #expect(tracker.allows(1, of: "honest", now: acceptedAt + 1) == true)
        #expect(tracker.allows(2, of: "scores", now: acceptedAt + 4_300) == true)
        let flood = connection(9, name: nil, waiting: QuotaTracker.unheardBytesMax + 1000, acceptedAt: acceptedAt)
        #expect(tracker.excess([flood], now: acceptedAt + 4_400) == [9], "it is cut all the same")
        #expect(tracker.allows(3, of: "honest", now: acceptedAt + 4_500) == true)
        #expect(tracker.allows(4, of: "scores", now: acceptedAt + 4_500) == true)
    }

    @Test func whoHidesBehindOthersHasToWaitInTheEnd() {
        var tracker = tracker()
        var allowed = (scores: 0, honest: 0)
        for number in 1...131 as ClosedRange<UInt64> {
            let now = Int64(number) * 20_000
            if tracker.allows(1000 + number, of: "honest", now: BootTime(milliseconds: now)) { allowed.honest += 1 }
            if tracker.allows(number, of: "scores", now: BootTime(milliseconds: now)) {
                allowed.scores += 1
                let flood = connection(
                    9, name: nil, waiting: QuotaTracker.unheardBytesMax + 1, acceptedAt: BootTime(milliseconds: now))
                _ = tracker.excess([flood], now: BootTime(milliseconds: now + 20))
            }
            tracker.noteReceived(1000 + number, of: "honest")
            tracker.ended("honest")
        }
        #expect(allowed.scores == 129 && allowed.honest == 131)
        let names = tracker.recentFloods(now: 3_000_000)?.names
        #expect(names == ["honest", "scores"])
    }

    @Test func aRefusedHandshakeNamesItsLimit() {
        var tracker = tracker()
        for name in ["scores", "ops"] {
            for number in 1...65 as ClosedRange<UInt64> where tracker.allows(number, of: name, now: 0) {
                tracker.noteReceived(number, of: name)
                tracker.ended(name)
            }
        }
        #expect(tracker.lastRefusal(of: "ops") == .connectionsPerMinute(120))
        let limited: [String] = tracker.limitedProducers(now: 299_999).map { $0.cause.text(of: $0.name) }
        #expect(limited == ["scores has reached its limit `connections_per_minute` = 60"])
        #expect(tracker.limitedProducers(now: 300_000).isEmpty)
        tracker.suspend("scores", now: 0)
        #expect(tracker.allows(66, of: "scores", now: 30_500) == false)
        #expect(tracker.lastRefusal(of: "scores") == .suspended(seconds: 30))
    }

    @Test func hiddenConnectionsAreReportedLongBeforeTheKeyIsBlocked() {
        var tracker = tracker()
        #expect(tracker.allowsCaller(9, of: "idle", as: "idle key", now: 0) == true)
        tracker.hidden.counted(0, now: 1_000)
        for number in 1...8 as ClosedRange<UInt64> {
            #expect(tracker.allowsCaller(number, of: "scores", as: "scores key", now: 1_000) == true)
        }
        tracker.hidden.counted(8, now: 2_000)
        #expect(tracker.hiddenSuspects(now: 2_000).map { "\($0.name) \($0.count) \($0.most)" } == ["scores 8 64"])
        #expect(tracker.shutOut.isEmpty && tracker.hiddenSuspects(now: 3_602_000).isEmpty)
    }

    @Test func aKeyWithTooManyHiddenConnectionsIsShutOutByTheLimitOfItsName() {
        var tracker = tracker { $0.caller.sessions = 100 }
        for name in ["scores", "other"] {
            #expect(tracker.allowsCaller(1, of: name, as: "\(name) key", now: 0) == true)
            for _ in 0..<70 { tracker.hidden.noteHidden(with: "\(name) key") }
        }
        #expect(tracker.shutOut == ["other key"])
        #expect(tracker.allowsCaller(2, of: "other", as: "other key", now: 1) == false)
        #expect(tracker.allowsCaller(3, of: "other", as: "other next", now: 1) == true)
        #expect(tracker.allowsCaller(4, of: "scores", as: "scores key", now: 1) == true)
    }

    @Test func theConnectionThatHoldsMostIsCutFirst() {
        var tracker = tracker { $0.waitingBytes = 1000 }
        let all = [
            connection(1, name: "scores", waiting: 300), connection(2, name: "scores", waiting: 600),
            connection(3, name: "scores", waiting: 400), connection(4, name: "other", waiting: 9000),
        ]
        #expect(tracker.excess(all, now: 0) == [2])
        #expect(refused(tracker, "scores", .waitingBytes) == 1 && refused(tracker, "other", .waitingBytes) == 0)
    }

    @Test func overHTTPRequestsHaveALimitOfTheirOwn() {
        var tracker = tracker { ($0.httpRequests, $0.waitingBytes) = (2, 1000) }
        #expect(tracker.countRequest(of: "other", connections: 100, bytes: 0, now: 0) == nil)
        #expect(tracker.countRequest(of: "scores", connections: 2, bytes: 1000, now: 0) == nil)
        #expect(
            tracker.countRequest(of: "scores", connections: 3, bytes: 0, now: 0)?.detail
                == "scores has reached its limit `http_requests` = 2")
        #expect(tracker.countRequest(of: "scores", connections: 1, bytes: 1001, now: 0)?.place == "waiting_bytes")
        #expect(refused(tracker, "scores", .httpRequests) == 1 && refused(tracker, "scores", .waitingBytes) == 1)
    }

    /// Days of heartbeats look like bytes that nobody reads.
    @Test func heartbeatsAreNoFlood() {
        var tracker = tracker { $0.waitingBytes = 1000 }
        #expect(tracker.excess([connection(1, name: "scores", waiting: 1_400_000)], now: 86_400_000) == [])
        #expect(
            tracker.excess([connection(1, name: nil, waiting: 1_400_000)], now: 86_400_000) == [],
            "nor of who is silent")
    }

    @Test func whoeverSentWhatCannotBeReadHasToWaitLongerEachTime() {
        var tracker = tracker()
        var now: BootTime = 1_000_000
        var waits: [Int64] = []
        for number in 1...9 as ClosedRange<UInt64> {
            #expect(tracker.allows(number, of: "scores", now: now + 3) == true)
            #expect(tracker.allows(100 + number, of: "honest", now: now + 4) == true)
            tracker.noteReceived(100 + number, of: "honest")
            let flood = connection(9, name: nil, waiting: QuotaTracker.unheardBytesMax + 1, acceptedAt: now)
            #expect(tracker.excess([flood], now: now + 20) == [9])
            let begin = now
            while !tracker.allows(50, of: "scores", now: now) { now += 60_000 }
            tracker.noteReceived(50, of: "scores")
            waits.append((now - begin) / 60_000)
            #expect(tracker.allows(200 + number, of: "honest", now: begin + 21) == true)
            tracker.noteReceived(200 + number, of: "honest")
        }
        #expect(waits == [2, 5, 17, 65, 257, 1025, 1441, 1441, 1441])
    }

    @Test func everyHTTPRequestCountsTowardsTheRate() {
        var tracker = tracker { $0.caller.requestsPerSecond = 2 }
        let limits = [0, 0, 0, 500].map { tracker.countRequest(of: "scores", connections: 1, bytes: 0, now: $0)?.place }
        #expect(limits == [nil, nil, "requests_per_second", nil])
    }
}
