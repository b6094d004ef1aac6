import CarillonRandomness

/// A backend of one order, and what has gone wrong before it calls correctly again.
struct Incident {
    /// The JSON of each field of a call.
    typealias Fields = [String: String]

    enum Step {
        case call(Fields, byHand: Bool = false)
        case end(Fields, byHand: Bool = false)
        case event(String, query: String)
        case command(String)
        case swipe(phone: Int)
        case backUp, restore, crash
    }

    static let name = "order"
    /// The attributes of the right cards, and the state that they must reach.
    static let (attributes, state) = (1, 50)

    let seed: UInt64
    let isOnThreeNodes: Bool
    var hasRun: Bool
    let hasRevision, hasID: Bool
    /// Empty if the app starts the cards.
    let audience: Fields
    var history: [(pause: Int64, step: Step)] = []
    private var random: SplitMix64

    init(seed: UInt64, hasMistakes: Bool = true) {
        var random = SplitMix64(seed: seed)
        func draw(_ count: Int64) -> Int { Int(random.below(count)) }
        (self.seed, isOnThreeNodes) = (seed, draw(8) == 0)
        (hasRun, hasRevision, hasID) = (draw(2) == 0, draw(2) == 0, draw(3) == 0)
        audience = [[:], ["users": #"["anna","ben","dora"]"#], ["topics": #"["red"]"#]][draw(3)]
        self.random = random
        for number in 1...pick(Array(2...12)) {
            let step = hasMistakes ? drawStep(number) : pick([.call(call(number)), .call(call(number)), .crash])
            history.append((pick([2, 5, 20, 90, 700]) * Time.second, step))
        }
    }

    func call(_ number: Int) -> Fields {
        var fields = end(number).merging(audience) { own, _ in own }
        if hasID { fields["id"] = #""v\#(number)""# }
        if !audience.isEmpty { fields["attributes_type"] = #""StoryAttributes""# }
        if !audience.isEmpty { fields["attributes"] = #"{"run":\#(Self.attributes)}"# }
        return fields
    }

    func end(_ number: Int) -> Fields {
        var fields = ["state": #"{"number":\#(number)}"#]
        if hasRun { fields["run"] = #""right""# }
        if hasRevision { fields["revision"] = "\(number)" }
        if hasID { fields["id"] = #""end\#(number)""# }
        return fields
    }

    /// Whether the history has an end that is not an admin's command.
    var hasEnd: Bool {
        history.contains {
            switch $0.step {
            case .end, .event("end", _): true
            default: false
            }
        }
    }

    var hasRestore: Bool { history.contains { if case .restore = $0.step { true } else { false } } }

    private mutating func pick<Choice>(_ choices: [Choice]) -> Choice {
        choices[Int(random.below(Int64(choices.count)))]
    }

    private mutating func drawStep(_ number: Int) -> Step {
        let state = ["state": #"{"number":\#(100 + number)}"#]
        switch pick(Array(0..<20)) {
        case 0...3: return .call(call(pick([number, number, Self.state])))
        case 4...8: return .call(withMistake(pick([true, false]) ? call(number) : withMistake(call(Self.state))))
        case 9: return .call(state, byHand: true)
        case 10: return pick([.end(end(number)), .end(["run": #""right""#]), .end([:], byHand: true)])
        case 11:
            return pick([
                .event("update", query: ""), .event("update", query: "revision=999"), .event("end", query: ""),
                .event("start", query: "user=carl"), .event("start", query: "user=anna&replace=true"),
            ])
        case 12: return .command("carillon app \(pick(["pause", "pause", "resume"])) shop")
        case 13, 14:
            let command = pick(["end", "end --remove", "reset", "reset --remove"])
            let byPrefix = command.hasPrefix("reset") && pick([true, false])
            return .command("carillon activity \(command) --yes --app shop \(byPrefix ? "--prefix " : "")\(Self.name)")
        case 15: return .swipe(phone: pick([0, 1]))
        case 16: return pick([.crash, .command("carillon card end --app shop --user anna \(Self.name)")])
        case 17: return .crash
        default: return history.contains { if case .backUp = $0.step { true } else { false } } ? .restore : .backUp
        }
    }

    private mutating func withMistake(_ call: Fields) -> Fields {
        let type = #""StoryAttributes""#
        let mistakes: [Fields] = [
            ["state": #"{"number":99}"#], ["revision": "1000"], ["revision": "null"], ["run": #""wrong""#],
            ["revision": "1800000000000000", "revision_is_clock": "true"], ["run": "null"], ["run": #""older""#],
            ["id": #""v\#(Self.state)""#], ["attributes_type": #""Other""#], ["end_after_idle_s": "60"],
            ["attributes": #"{"run":2}"#, "attributes_type": type], ["users": #"["carl"]"#],
            ["topics": #"["blue"]"#, "attributes_type": type, "attributes": #"{"run":1}"#],
            ["users": #"["anna"]"#, "topics": "null"], ["attributes_type": "null", "attributes": "null"],
            ["alert": #"{"title":"Oops","body":"b"}"#], ["ignore_changes": #"["number"]"#],
        ]
        var fields = call.merging(pick(mistakes)) { _, wrong in wrong }
        // The story's phones decode every push.
        if fields["attributes_type"] ?? "null" != "null", fields["attributes"] ?? "null" == "null" {
            fields["attributes"] = #"{"run":2}"#
        }
        return fields
    }
}
