internal import LiveActivity

/// How the backend of one activity uses `put` and `end`.
struct PollingStyle {
    enum Cards {
        case startedByApp
        case startedForTopic
        /// The audience grows during each run. The first user's app has started the first card itself.
        case startedForUsers
    }

    static let staleSeconds: Int64 = 30
    /// By the index of the activity. The first is split, in the seeds that split audiences.
    static let all: [PollingStyle] = [
        PollingStyle(cards: .startedForTopic, iPhones: 8, androids: 2),
        PollingStyle(cards: .startedForUsers, iPhones: 4, androids: 1, revisesEveryPoll: true, turnsStale: true),
        PollingStyle(cards: .startedForUsers, iPhones: 2, androids: 1, hasTimeline: true),
        PollingStyle(cards: .startedByApp, iPhones: 2, hasTimeline: true, turnsStale: true),
        PollingStyle(cards: .startedByApp, iPhones: 1, namesRuns: false, revisesEveryPoll: true),
    ]

    let cards: Cards
    let iPhones: Int
    var androids: Int = 0
    /// Otherwise there is one run, and only revisions protect its end.
    var namesRuns: Bool = true
    /// Whether the revision is the time of the poll, instead of the version of the data.
    var revisesEveryPoll: Bool = false
    var hasTimeline: Bool = false
    /// Whether calls set a stale time, so that refreshes are due.
    var turnsStale: Bool = false

    static func topic(of activity: Int) -> String { "topic\(activity)" }

    static func run(_ number: Int) -> String { "job\(number)" }

    static func user(_ place: Int, of activity: Int) -> String { "person-\(activity)-\(place)" }

    /// What precedes a reading's number in the state.
    static func statePrefix(of activity: Int) -> String { #"{"a":\#(activity),"n":"# }

    /// How many of the activity's users, counted from the first, are to have a card.
    func audienceSize(at reading: Feed.Reading) -> Int {
        min(iPhones + androids, cards == .startedForUsers ? 2 + reading.age : .max)
    }

    func body(of reading: Feed.Reading, revision: Int64, activity: Int) -> [UInt8] {
        var fields: [String] = [
            #""state":\#(Self.statePrefix(of: activity))\#(reading.number)}"#, #""revision":\#(revision)"#,
        ]
        if namesRuns { fields.append(#""run":"\#(Self.run(reading.run))""#) }
        if let id = reading.alertID { fields.append(alert(id, in: reading)) }
        if !reading.isEnd { fields += runningFields(of: reading, activity: activity) }
        return Array("{\(fields.joined(separator: ","))}".utf8)
    }

    private func runningFields(of reading: Feed.Reading, activity: Int) -> [String] {
        var fields: [String] = turnsStale ? [#""stale_after_s":\#(Self.staleSeconds)"#] : []
        if hasTimeline {
            let entries: [String] = reading.entries.map {
                #"{"at_ms":\#(SimulatedClock.start + $0.at),\#(alert($0.alertID, in: reading))}"#
            }
            fields.append(#""timeline":[\#(entries.joined(separator: ","))]"#)
        }
        switch cards {
        case .startedByApp: return fields
        case .startedForTopic: fields.append(#""topics":["\#(Self.topic(of: activity))"]"#)
        case .startedForUsers:
            let users: [JSONValue] = (0..<audienceSize(at: reading)).map { .string(Self.user($0, of: activity)) }
            fields.append(#""users":\#(JSONValue.array(users).line)"#)
        }
        return fields + [#""attributes_type":"Score""#]
    }

    /// The title changes with each reading, so only the ID shows that two alerts are the same.
    private func alert(_ id: Int, in reading: Feed.Reading) -> String {
        let number: Int = Feed.alertNumber(id, run: reading.run)
        return #""alert":{"title":"at \#(reading.number)","body":"\#(number)"},"alert_id":"alert\#(id)""#
    }
}
