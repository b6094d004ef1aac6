internal import Codes

/// Picks the troubles that are worth logging. It ignores those that end within seconds, as at a start or a take-over.
struct TroubleWatch {
    private struct Subject: Hashable {
        let code: Code
        let about: String

        init(_ trouble: Trouble) { (code, about) = (trouble.code, trouble.about) }
    }

    private static let everyMilliseconds: Int64 = 5_000

    private var lookAt = Int64.min
    private var seen: Set<Subject> = []
    private var told: [Subject: Trouble] = [:]

    func isDue(now: Int64) -> Bool { now >= lookAt }

    /// Takes the current troubles. One has begun if the previous look saw it too, and has ended if it was reported and
    /// is now gone.
    mutating func look(_ troubles: [Trouble], now: Int64) -> (begun: [Trouble], ended: [Trouble]) {
        lookAt = now + Self.everyMilliseconds
        let current = Set(troubles.map(Subject.init))
        let begun = troubles.filter { seen.contains(Subject($0)) && told[Subject($0)] == nil }
        let ended = told.filter { !current.contains($0.key) }
        for trouble in begun { told[Subject(trouble)] = trouble }
        for subject in ended.keys { told[subject] = nil }
        seen = current
        return (begun, ended.values.sorted { ($0.code.id, $0.about) < ($1.code.id, $1.about) })
    }
}
