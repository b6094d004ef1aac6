/// The data of one activity, which its backend reads. Times are the world's.
struct Feed {
    /// One version of the data.
    struct Reading {
        /// Counts the versions over all runs, and is the state that cards show.
        let number: Int
        let run: Int
        let isEnd: Bool
        let runBeganAt: Int64
        /// How many versions its run has had before.
        let age: Int
        let alertID: Int?
        /// The alerts that are planned, at their latest estimates. Some have passed.
        let entries: [(alertID: Int, at: Int64)]
    }

    /// Each such period of a run has an alert ID, which the next run uses again.
    private static let alertMilliseconds: Int64 = 8_000
    private static let endAlertID: Int = 99

    private(set) var readings: [Reading] = []
    private let hasSeveralRuns: Bool
    /// Whether changes often come within 2 s of each other, and some runs last no longer.
    private let hasShortJobs: Bool
    private var nextAt: Int64 = 0
    /// By run.
    private var endTimes: [Int: Int64] = [:]
    private var runTime: Range<Int64> = 0..<0

    init(hasSeveralRuns: Bool, hasShortJobs: Bool = false) {
        self.hasSeveralRuns = hasSeveralRuns
        self.hasShortJobs = hasShortJobs
    }

    /// The number in an alert's text, which is unique over all runs.
    static func alertNumber(_ id: Int, run: Int) -> Int { run * 1_000 + id }

    static func run(ofAlert number: Int) -> Int { number / 1_000 }

    var openOrNextRun: Int { readings.last.map { $0.isEnd ? $0.run + 1 : $0.run } ?? 1 }

    func isOver(_ run: Int) -> Bool { readings.last.map { $0.run > run || $0.isEnd } ?? false }

    /// When the run got its end; nil if it has none.
    func endTime(of run: Int) -> Int64? { endTimes[run] }

    /// A run lasts at least until it is `acknowledgedRun`, since a late call of an unknown run would look new.
    mutating func step(now: Int64, acknowledgedRun: Int, _ dice: inout Dice) {
        guard now >= nextAt else { return }
        nextAt = now + (hasShortJobs && dice.chance(perMille: 500) ? Self.moment(&dice) : dice.between(500, 7_000))
        guard let last = readings.last else { return beginRun(1, now: now, &dice) }
        if last.isEnd {
            if hasSeveralRuns { beginRun(last.run + 1, now: now, &dice) }
        } else if runTime.contains(now) || acknowledgedRun < last.run {
            addReading(run: last.run, age: last.age + 1, now: now, &dice)
        } else if hasSeveralRuns, dice.chance(perMille: 400) {
            beginRun(last.run + 1, now: now, &dice)
        } else {
            endTimes[last.run] = now
            readings.append(
                Reading(
                    number: readings.count, run: last.run, isEnd: true, runBeganAt: last.runBeganAt, age: last.age + 1,
                    alertID: hasShortJobs && dice.chance(perMille: 500) ? nil : Self.endAlertID,
                    entries: []))
        }
    }

    /// Gives up the current run and the one that apps expect next, and returns the new one.
    mutating func beginNextRun(now: Int64, _ dice: inout Dice) -> Int {
        let run: Int = openOrNextRun + 1
        beginRun(run, now: now, &dice)
        return run
    }

    private mutating func beginRun(_ run: Int, now: Int64, _ dice: inout Dice) {
        runTime = now..<now + dice.between(3_000, hasSeveralRuns ? 25_000 : 50_000)
        if hasShortJobs, dice.chance(perMille: 400) {
            runTime = now..<now + Self.moment(&dice)
            nextAt = now + Self.moment(&dice)
        }
        addReading(run: run, age: 0, now: now, &dice)
    }

    private static func moment(_ dice: inout Dice) -> Int64 { dice.chance(perMille: 400) ? 0 : dice.below(2_000) }

    private mutating func addReading(run: Int, age: Int, now: Int64, _ dice: inout Dice) {
        let period = Int((now - runTime.lowerBound) / Self.alertMilliseconds)
        let entries: [(alertID: Int, at: Int64)] = [period, period + 1].map { id in
            (id, runTime.lowerBound + Int64(id) * Self.alertMilliseconds + dice.between(500, 7_500))
        }
        readings.append(
            Reading(
                number: readings.count, run: run, isEnd: false, runBeganAt: runTime.lowerBound, age: age,
                alertID: dice.chance(perMille: 600) ? period : nil, entries: entries))
    }
}
