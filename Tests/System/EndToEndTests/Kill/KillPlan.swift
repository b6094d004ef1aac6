import CLinux
import Testing

/// What a run of the kill test is made of.
struct KillPlan: Sendable, CustomTestStringConvertible {
    /// Only the soak, which sets `CARILLON_KILLS`, runs both readings.
    static let all = (getenv("CARILLON_KILLS") == nil ? ["strict"] : ["strict", "equal"]).map {
        KillPlan(timestampReading: $0)
    }

    /// `strict` or `equal`: what devices do with a timestamp that equals the one they show.
    let timestampReading: String
    /// How often the node is killed under load; three more follow at the close. `CARILLON_KILLS` overrides it.
    let kills = getenv("CARILLON_KILLS").flatMap { Int(String(cString: $0)) } ?? 8
    var channels = 150
    var activities = 50
    var tokensPerActivity = 2
    var devicesPerChannel = 2
    /// Events a second for each key.
    var eventsPerSecond = 20
    /// One event in so many is important and has an alert.
    var alertOneIn = 25
    /// One key in so many is ended at the close.
    var endedOneIn = 4

    var keys: Int { channels + activities }
    var testDescription: String { "\(timestampReading) reading, \(kills) kills" }

    /// Name of a key; the first ones are channels.
    func name(_ key: Int) -> String { key < channels ? "match/c\(key)" : "match/a\(key - channels)" }

    func isEnded(_ key: Int) -> Bool { key % endedOneIn == 0 }
}
