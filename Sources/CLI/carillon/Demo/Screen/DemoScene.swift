internal import LiveActivity

/// Everything that the demo's screen shows at one moment.
struct DemoScene {
    /// Where the match can be watched in a browser.
    struct ConsoleLink {
        let url: String
        var password: String?
    }

    /// The match as a phone shows it.
    struct Card {
        var ball: Int = 0
        var score: String = ""
        var target: Int = 0
        /// The last ball, or the result.
        var news: String = ""
    }

    /// The phones on the match's channel.
    struct Fans {
        var card: Card
        var online: Int
        /// How many have all that APNs has. That says nothing about the balls that APNs lacks.
        var withCard: Int
        /// The age of the first ball that `card` lacks.
        var behindMilliseconds: Int64
    }

    enum Role { case starting, owner, standby, silent, killed, rejoining }

    let nodes: [String]
    let phoneCount: Int
    /// The share of the match after which a node is killed; nil if none is.
    let killShare: Double?
    let seconds: Int
    var console: ConsoleLink?
    /// What the demo is doing before the first ball.
    var preparation: String = ""
    var responding: Set<String> = []
    var isHealthy: Bool = false
    var owner: String?
    var board = Scoreboard()
    /// From 0 to 1.
    var progress: Double = 0
    var isOnBreak: Bool = false
    /// Nil before the first ball.
    var fans: Fans?
    var outage: Outage?

    func role(of node: String) -> Role {
        if let outage, outage.victim == node {
            guard outage.isRestarted else { return .killed }
            if !isHealthy, node != owner || outage.successor == nil { return .rejoining }
        }
        if node == owner { return .owner }
        if responding.contains(node) { return .standby }
        return fans == nil ? .starting : .silent
    }
}

extension DemoScene.Card {
    /// Reads the content state that `MatchPayload` wrote.
    init(state: JSONValue) {
        func text(_ name: String) -> String { state[name]?.string ?? "" }
        func number(_ name: String) -> Int { Int(state[name]?.integer ?? 0) }
        self.init(
            ball: number("ball"), score: "\(text("side")) \(number("runs"))/\(number("wickets")) (\(text("over")))",
            target: number("target"), news: text("result").isEmpty ? text("last") : text("result"))
    }
}
