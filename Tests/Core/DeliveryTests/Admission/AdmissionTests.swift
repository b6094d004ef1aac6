import CarillonClockLiterals
import CarillonPrimitives
import CarillonRandomness
import Testing

@testable import CarillonDelivery

@Suite struct AdmissionTests {
    let activity = Account(app: 0, scope: .activity)
    let unstored = Account(app: 0, scope: .channelUnstored)
    let stored = Account(app: 0, scope: .channelStored)

    func admission(app: Budget = Budget(capacity: 1_000, refillPerSecond: 1_000), reserve: Int = 200) -> Admission {
        var settings = AdmissionSettings()
        settings.apps = [app]
        settings.reservePermille = reserve
        settings.channelUnstored = Budget(capacity: 5, refillPerSecond: 1)
        settings.channelStored = Budget(capacity: 2, refillMillitokensPerSecond: 500)
        return Admission(settings: settings)
    }

    func release(_ admission: inout Admission, _ time: Int64, atMost: Int = .max) -> [UInt64] {
        var released: [UInt64] = []
        admission.release(now: moment(time), atMost: atMost, into: &released)
        return released
    }

    @Test func aKeyIsReleasedOncePerInterval() {
        var admission = admission()
        for _ in 0..<3 { admission.request(keyHandle: 1, account: activity, cost: 1, urgent: false, now: moment(0)) }
        #expect(admission.waitingCount == 1)
        #expect(release(&admission, 0) == [1])
        #expect(release(&admission, 0).isEmpty)
        admission.request(keyHandle: 1, account: activity, cost: 1, urgent: true, now: moment(10))
        #expect(admission.nextDeadline == 1_000 && admission.deferral(of: 1) == .key)
        #expect(release(&admission, 999).isEmpty)
        #expect(release(&admission, 1_000) == [1])
        #expect(admission.counters.deferredByKey == 1)
    }

    /// A bound on one release starves no app, however many of another one wait.
    @Test func appsTakeTurnsWhenNotAllMayGoAtOnce() {
        var admission = admission()
        for keyHandle in 0..<10 {
            let account = Account(app: keyHandle < 7 ? 0 : 1, scope: .activity)
            admission.request(keyHandle: UInt64(keyHandle), account: account, cost: 1, urgent: false, now: moment(0))
        }
        #expect(release(&admission, 0, atMost: 4) == [0, 1, 2, 3])
        #expect(admission.nextDeadline ?? .distantFuture <= 0)
        #expect(release(&admission, 0, atMost: 2) == [7, 8])
        #expect(release(&admission, 0, atMost: 2) == [4, 5])
        #expect(release(&admission, 0) == [9, 6])
        #expect(release(&admission, 0).isEmpty)
    }

    @Test func channelsHaveBudgetsByPolicy() {
        for (account, burst, gap) in [(unstored, 4, 1_000), (stored, 2, 2_000)] as [(Account, Int, Int64)] {
            var admission = admission()
            var times: [Int64] = []
            for time in stride(from: Int64(0), to: 30_000, by: 100) {
                admission.request(keyHandle: 9, account: account, cost: 1, urgent: false, now: moment(time))
                if release(&admission, time) == [9] { times.append(time) }
            }
            #expect(times.count >= burst)
            #expect(times.last! - times[times.count - 2] >= 1_000)
            // Long-term the rate is the channel's, here looked at without the burst at the beginning.
            let late = times.filter { $0 >= 15_000 }
            #expect(late.count <= Int(15_000 / gap) + 1, "\(account.scope)")
            #expect(late.count >= Int(15_000 / gap) - 1, "\(account.scope)")
        }
    }

    /// One who fills the queue of an app waits for himself, and others go as if there were two keys.
    @Test func thoseWhoPayTakeTurns() {
        var admission = admission(app: Budget(capacity: 4, refillPerSecond: 1), reserve: 0)
        for keyHandle in 0..<100 as Range<UInt64> {
            admission.request(keyHandle: keyHandle, account: activity, payer: 1, cost: 1, urgent: true, now: moment(0))
        }
        for keyHandle in 200..<203 as Range<UInt64> {
            admission.request(keyHandle: keyHandle, account: activity, payer: 2, cost: 1, urgent: false, now: moment(0))
        }
        #expect(release(&admission, 0) == [0, 200, 1, 201])
        admission.request(keyHandle: 300, account: activity, payer: 3, cost: 1, urgent: false, now: moment(500))
        #expect(release(&admission, 1_000) + release(&admission, 2_000) == [300, 2])
        #expect(release(&admission, 3_000) == [202])
        #expect(release(&admission, 4_000) == [3])
    }

    /// The shared part could pay for the urgent key, but is being saved for a large audience ahead of it.
    @Test func noReleaseIsDueThatWouldReleaseNothing() {
        var admission = admission(app: Budget(capacity: 10, refillPerSecond: 10))
        for (keyHandle, cost) in [(0, 4), (1, 8), (100, 1), (101, 1), (102, 1)] {
            admission.request(
                keyHandle: UInt64(keyHandle), account: activity, cost: cost, urgent: keyHandle > 1, now: moment(0))
        }
        #expect(release(&admission, 0) == [0, 100, 101])
        #expect(admission.nextDeadline == 500)
        #expect(release(&admission, 500) == [1, 102])
    }

    @Test func urgentOnesUseTheReserveAndOthersAreNotStarved() {
        var admission = admission(app: Budget(capacity: 10, refillPerSecond: 10))
        for keyHandle in 0..<20 {
            admission.request(keyHandle: UInt64(keyHandle), account: activity, cost: 1, urgent: false, now: moment(0))
        }
        for keyHandle in 100..<120 {
            admission.request(keyHandle: UInt64(keyHandle), account: activity, cost: 1, urgent: true, now: moment(0))
        }
        // Eight in turn, then the reserve's two out of turn.
        #expect(release(&admission, 0) == [0, 1, 2, 3, 4, 5, 6, 7, 100, 101])
        #expect(admission.counters.releasedFromReserve == 2 && admission.deferral(of: 8) == .app)
        // In one second the shared part brings eight, the reserve two.
        var next: [UInt64] = []
        for time in stride(from: Int64(1), through: 1_000, by: 1) { next += release(&admission, time) }
        #expect(next.filter { $0 < 100 } == Array(8..<16))
        #expect(next.filter { $0 >= 100 } == [102, 103])
    }

    @Test func useOfTheReserveDoesNotDelayOrdinaryUpdates() {
        var admission = admission(app: Budget(capacity: 10, refillPerSecond: 10), reserve: 800)
        for keyHandle in 1_000..<2_000 as Range<UInt64> {
            admission.request(keyHandle: keyHandle, account: activity, payer: 2, cost: 1, urgent: false, now: moment(0))
        }
        for keyHandle in 0..<160 as Range<UInt64> {
            let time = Int64(keyHandle) * 125
            admission.request(
                keyHandle: keyHandle, account: activity, payer: 1, cost: 1, urgent: true, now: moment(time))
            #expect(release(&admission, time).contains(keyHandle))
        }
        admission.request(keyHandle: 500, account: activity, payer: 1, cost: 1, urgent: false, now: moment(21_000))
        #expect(release(&admission, 21_000).contains(500))
    }

    @Test func urgencyCanBeRaisedWhileWaiting() {
        var admission = admission(app: Budget(capacity: 5, refillMillitokensPerSecond: 1))
        for keyHandle in 1...6 {
            admission.request(keyHandle: UInt64(keyHandle), account: activity, cost: 1, urgent: false, now: moment(0))
        }
        #expect(release(&admission, 0) == [1, 2, 3, 4])
        admission.request(keyHandle: 6, account: activity, cost: 1, urgent: true, now: moment(1))
        #expect(release(&admission, 1) == [6])
        admission.request(keyHandle: 5, account: activity, cost: 1, urgent: true, now: moment(2))
        admission.request(keyHandle: 5, account: activity, cost: 1, urgent: false, now: moment(3))
        #expect(release(&admission, 3).isEmpty && admission.isWaiting(5))
    }

    @Test func aChangedRequestKeepsItsTurn() {
        var admission = admission(app: Budget(capacity: 1, refillPerSecond: 1), reserve: 0)
        for keyHandle in 1...3 as ClosedRange<UInt64> {
            admission.request(
                keyHandle: keyHandle, account: activity, cost: 1, urgent: false, now: moment(Int64(keyHandle)))
        }
        #expect(release(&admission, 3) == [1])
        admission.request(keyHandle: 2, account: activity, cost: 1, urgent: true, now: moment(500))
        admission.request(keyHandle: 2, account: activity, cost: 1, urgent: false, now: moment(600))
        #expect(release(&admission, 1_003) == [2])
    }

    @Test func aChannelIsRememberedUntilItsBudgetIsFull() {
        var admission = admission()
        admission.request(keyHandle: 1, account: stored, cost: 1, urgent: false, now: moment(0))
        #expect(release(&admission, 0) == [1])
        #expect(release(&admission, 1_500).isEmpty && admission.count == 1)
        #expect(release(&admission, 2_000).isEmpty && admission.count == 0)
    }

    @Test func withdrawnKeysAreNotReleasedAndKeepTheirPace() {
        var admission = admission()
        admission.request(keyHandle: 1, account: activity, cost: 1, urgent: false, now: moment(0))
        admission.withdraw(keyHandle: 1)
        admission.withdraw(keyHandle: 1)
        admission.withdraw(keyHandle: 2)
        #expect(release(&admission, 0).isEmpty && admission.count == 0)
        admission.request(keyHandle: 1, account: activity, cost: 1, urgent: false, now: moment(0))
        #expect(release(&admission, 0) == [1])
        admission.request(keyHandle: 1, account: activity, cost: 1, urgent: false, now: moment(100))
        admission.withdraw(keyHandle: 1)
        admission.request(keyHandle: 1, account: activity, cost: 1, urgent: false, now: moment(200))
        #expect(release(&admission, 999).isEmpty)
        #expect(release(&admission, 1_000) == [1])
    }

    @Test func notBeforeIsNotLateWhenTheWallClockIsSetForward() {
        var admission = admission()
        let wanted = moment(900_000).wall
        admission.request(
            keyHandle: 1, account: activity, cost: 1, urgent: false, notBeforeMilliseconds: wanted, now: moment(0))
        var released: [UInt64] = []
        admission.release(now: Moment(wallMilliseconds: wanted.milliseconds, bootMilliseconds: 5_000), into: &released)
        #expect(released == [1])
    }

    @Test func notBeforeIsHonoredWhenTheWallClockSteps() {
        var admission = admission()
        let wanted = moment(5_000).wall
        admission.request(
            keyHandle: 1, account: activity, cost: 1, urgent: false, notBeforeMilliseconds: wanted, now: moment(0))
        #expect(admission.deferral(of: 1) == .notBefore && admission.nextDeadline == 5_000)
        // The wall clock was set back by two seconds meanwhile.
        var released: [UInt64] = []
        let back = Moment(wallMilliseconds: wanted.milliseconds - 2_000, bootMilliseconds: 5_000)
        admission.release(now: back, into: &released)
        #expect(released.isEmpty && admission.nextDeadline == 7_000)
        admission.release(now: back.advanced(byMilliseconds: 2_000), into: &released)
        #expect(released == [1])
        admission.request(
            keyHandle: 2, account: activity, cost: 1, urgent: false, notBeforeMilliseconds: .distantFuture,
            now: moment(8_000))
        #expect(release(&admission, 20_000).isEmpty && admission.isWaiting(2))
    }

    @Test func appsDoNotShareBudgets() {
        var admission = admission(app: Budget(capacity: 1, refillPerSecond: 1), reserve: 0)
        for app in [0, 1, 300] as [UInt16] {
            for keyHandle in 0..<2 as Range<UInt64> {
                admission.request(
                    keyHandle: UInt64(app) * 10 + keyHandle, account: Account(app: app, scope: .activity), cost: 1,
                    urgent: false, now: moment(0))
            }
        }
        #expect(release(&admission, 0) == [0, 10, 11, 3000, 3001])
        #expect(release(&admission, 1_000) == [1])
    }

    @Test func bounds() {
        var settings = AdmissionSettings()
        settings.keyHandlesMax = 2
        var admission = Admission(settings: settings)
        let costs = [-5, .max, 1]
        var taken: [Bool] = []
        for (keyHandle, cost) in costs.enumerated() {
            taken.append(
                admission.request(
                    keyHandle: UInt64(keyHandle + 1), account: activity, cost: cost, urgent: false, now: moment(0)))
        }
        #expect(taken == [true, true, false])
        #expect(release(&admission, 0, atMost: 1) == [1])
        #expect(admission.nextDeadline! <= 0)
        #expect(release(&admission, 0) == [2])
        #expect(admission.counters.overloaded == 1)
    }

    @Test func theAccountMayChange() {
        var admission = admission()
        admission.request(keyHandle: 1, account: stored, cost: 1, urgent: false, now: moment(0))
        admission.request(
            keyHandle: 1, account: Account(app: 1, scope: .channelUnstored), cost: 1, urgent: true, now: moment(0))
        #expect(release(&admission, 0) == [1])
        #expect(admission.waitingCount == 0)
    }

    /// Producers ask at random; every promise of Admit is checked, and in the end everything asked for was released.
    @Test(arguments: 0..<16) func property(seed: Int) {
        var random = SplitMix64(seed: UInt64(seed))
        let rate = 5 + Int(random.below(40))
        var admission = admission(app: Budget(capacity: rate, refillPerSecond: rate))
        var lastRelease: [UInt64: Int64] = [:]
        var asked: [UInt64: Int64] = [:]
        var spent = 0
        var time: Int64 = 0
        var worstWait: Int64 = 0

        func step(_ released: [UInt64]) {
            for keyHandle in released {
                #expect(asked[keyHandle] != nil, "released unasked")
                if let last = lastRelease[keyHandle] { #expect(time - last >= 1_000) }
                lastRelease[keyHandle] = time
                worstWait = max(worstWait, time - (asked.removeValue(forKey: keyHandle) ?? time))
                spent += 1
            }
            #expect(spent <= rate + rate * Int(time) / 1_000 + 1)
        }

        for _ in 0..<3_000 {
            time += random.below(40)
            let keyHandle = UInt64(random.below(60))
            if random.once(in: 12) {
                admission.withdraw(keyHandle: keyHandle)
                asked[keyHandle] = nil
            } else {
                admission.request(
                    keyHandle: keyHandle, account: keyHandle % 3 == 0 ? unstored : activity, cost: 1,
                    urgent: random.once(in: 3), now: moment(time - random.below(3)))
                asked[keyHandle] = asked[keyHandle] ?? time
            }
            if random.once(in: 2) { step(release(&admission, time)) }
        }
        while let deadline = admission.nextDeadline {
            #expect(admission.waitingCount > 0, "seed \(seed): an idle key has a deadline")
            time = max(time, deadline.milliseconds)
            let before = admission.waitingCount + admission.count
            step(release(&admission, time))
            #expect(admission.waitingCount + admission.count <= before)
        }
        #expect(asked.isEmpty, "seed \(seed): never released")
        #expect(release(&admission, time + 60_000).isEmpty)
        #expect(admission.count == 0 && admission.waitingCount == 0)
        // 60 keys at `rate` per second, twice round, and the channels' own pace of one per second.
        #expect(worstWait <= Int64(60 * 1_000 / rate) * 3 + 10_000, "seed \(seed): \(worstWait)")
    }

    /// 100,000 keys: a release takes what is due and nothing else has to be looked at.
    @Test func manyKeys() {
        var admission = admission(app: Budget(capacity: 200_000, refillPerSecond: 200_000), reserve: 0)
        for keyHandle in 0..<100_000 {
            admission.request(
                keyHandle: UInt64(keyHandle), account: activity, cost: 1, urgent: keyHandle % 7 == 0, now: moment(0))
        }
        var released: [UInt64] = []
        admission.release(now: moment(0), into: &released)
        #expect(released.count == 100_000)
        #expect(admission.count == 100_000)
        released.removeAll()
        admission.release(now: moment(1_000), into: &released)
        #expect(admission.count == 0)
    }
}
