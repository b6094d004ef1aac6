import CarillonPrimitives
import CarillonRandomness
import Testing

@testable import CarillonDelivery

/// Audiences above the app's burst, with a budget of 100 requests at once and 100 a second.
@Suite struct LargeAudienceTests {
    /// Admit, asked only at its own deadlines, as the core does it.
    private struct Driver {
        var admission: Admission
        var time: Int64 = 0
        var releases: [(keyHandle: UInt64, time: Int64)] = []

        init(reservePermille: Int = 200) {
            var settings = AdmissionSettings()
            settings.apps = [Budget(capacity: 100, refillPerSecond: 100)]
            settings.reservePermille = reservePermille
            admission = Admission(settings: settings)
        }

        mutating func ask(_ keyHandle: UInt64, cost: Int, urgent: Bool = false) {
            admission.request(
                keyHandle: keyHandle, account: Account(app: 0, scope: .activity), cost: cost, urgent: urgent,
                now: moment(time))
        }

        mutating func run(until end: Int64) {
            while let deadline = admission.nextDeadline, deadline.milliseconds <= end {
                time = max(time, deadline.milliseconds)
                var released: [UInt64] = []
                admission.release(now: moment(time), into: &released)
                releases += released.map { ($0, time) }
                guard admission.nextDeadline?.milliseconds ?? .max > time else {
                    Issue.record("Admit would be asked again and again at \(time)")
                    break
                }
            }
            time = end
        }

        func times(of keyHandle: UInt64) -> [Int64] { releases.filter { $0.keyHandle == keyHandle }.map(\.time) }
    }

    /// The sender paces it, so a release with a fresh timestamp must not wait for what the previous one cost.
    @Test(arguments: [false, true]) func itHoldsUpNeitherItselfNorOtherKeys(urgent: Bool) {
        var driver = Driver()
        for second in 1...3 as ClosedRange<Int64> {
            driver.ask(1, cost: 100_000, urgent: urgent)
            driver.ask(2, cost: 1)
            driver.run(until: second * 1_000)
        }
        #expect(driver.times(of: 1) == [0, 1_000, 2_000] && driver.times(of: 2) == [0, 1_000, 2_000])
    }

    @Test func aCheapKeyDoesNotWaitBehindAllAudiencesOfItsPayer() {
        var driver = Driver()
        for keyHandle in 100..<200 as Range<UInt64> { driver.ask(keyHandle, cost: 50) }
        driver.run(until: 1_000)
        driver.ask(1, cost: 1)
        driver.run(until: 2_000)
        #expect(driver.times(of: 1).count == 1)
    }

    @Test(arguments: 0..<16) func nobodyStarvesAndSmallAudiencesKeepTheBudget(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        var driver = Driver(reservePermille: seed % 4 == 0 ? 0 : 200)
        var asked: [UInt64: Int] = [:]
        var spent = 0
        func count() {
            for (keyHandle, time) in driver.releases {
                spent += asked.removeValue(forKey: keyHandle) ?? .max / 2
                #expect(spent <= 100 + Int(time) / 10 + 100)
            }
            driver.releases = []
        }
        for _ in 0..<1_000 {
            let keyHandle = UInt64(random.below(30))
            let cost = Int(random.below(keyHandle < 6 ? 500 : 20))
            driver.ask(keyHandle, cost: cost, urgent: random.once(in: 3))
            asked[keyHandle] = cost > 100 ? 1 : cost
            driver.run(until: driver.time + random.below(200))
            count()
        }
        driver.run(until: driver.time + 60_000)
        count()
        #expect(asked.isEmpty && driver.admission.nextDeadline == nil)
    }
}
