internal import CarillonAPNsSimulator
internal import CarillonClient
internal import CarillonOverview
internal import CarillonSimulatedAPNs
internal import CarillonTerminal
internal import Codes
internal import Loops
internal import Wire

/// One run of the demo from the start of its processes to the verdict.
final class Demo {
    private let plan: DemoPlan
    private let screen: Screen
    private let cluster: DemoCluster
    private var board = Scoreboard()
    private var wickets = 0

    init(_ plan: DemoPlan, _ cluster: DemoCluster, screen: Screen) {
        (self.plan, self.cluster, self.screen) = (plan, cluster, screen)
    }

    /// Ends all processes; removes their directory unless it is to be kept.
    func close(keep: Bool) {
        screen.close()
        cluster.close(keep: keep, screen)
    }

    /// Plays the match and returns whether every promise held.
    func run() throws(Fault) -> Bool {
        screen.printLine(cluster.opening)
        let console = try cluster.console()
        let control = try cluster.open()
        let commentary = try Commentary(cluster)
        let watch = NodeWatch(try cluster.connections())
        watch.start()
        try waitForNodes(watch)
        if let console { screen.printLine("Watch it in a browser: \(console)") }
        let crowd = try Crowd(plan, control, commentary, hasAndroid: cluster.sendsToAndroid)
        let channelID: String = try start(commentary, crowd)
        if let sabotage = plan.sabotage.flatMap(Faults.Sabotage.init(rawValue:)) {
            try control.setFaults([.sabotage(sabotage)])
            screen.printLine("Sabotage: \(sabotage.rawValue). The final checks should fail.")
        }
        let view = DemoView(screen: screen, plan: plan, control: control, channelID: channelID, commentary, watch)
        let failover = try DemoFailover(
            cluster, control, channelID: channelID, target: commentary.activity, screen)
        try play(commentary, crowd, view, failover)
        screen.close()
        let verdict = try Promises(control, crowd, commentary, board, wickets: wickets)
            .check(screen, failover)
        watch.stop()
        failover.close()
        Waiting.until { await commentary.close() }
        return verdict
    }

    /// Nodes that have just been started must first find each other.
    private func waitForNodes(_ watch: NodeWatch) throws(Fault) {
        let deadline = Clock.bootMilliseconds() + 60_000
        while !watch.health.isHealthy {
            guard Clock.bootMilliseconds() < deadline else {
                throw Fault(.clusterNotMade, watch.health.reasons.joined(separator: "; "))
            }
            Waiting.pause(milliseconds: 50)
        }
        guard cluster.nodes.count > 1 else { return }
        screen.printLine("\(cluster.nodes.count) nodes are ready; \(watch.coordinator) is the coordinator.")
    }

    /// Starts the match by topic, and returns the ID of the channel that the cluster has created for it.
    private func start(_ commentary: Commentary, _ crowd: Crowd) throws(Fault) -> String {
        try commentary.start(MatchPayload.start(board))
        try crowd.awaitStarts()
        let funnel: FunnelView = try commentary.funnel()
        guard !funnel.channelID.isEmpty else { throw Fault(.channelFailed, "the start did not get a channel") }
        screen.printLine(
            "One start for \(Commentary.topics.joined(separator: " and ")) targeted \(funnel.targeted) phones. "
                + "Those on iOS 18 use a channel, and \(funnel.tokenReported) on iOS 17 reported a token."
                + (crowd.android.map { " \($0.count) are on Android." } ?? ""))
        return funnel.channelID
    }

    /// Publishes ball after ball, evenly over the time of the plan, then the end.
    private func play(_ commentary: Commentary, _ crowd: Crowd, _ view: DemoView, _ failover: DemoFailover)
        throws(Fault)
    {
        let balls = Ball.final()
        let turn = DemoPlan.turn(of: balls)
        let began = Clock.bootMilliseconds()
        let span = Int64(plan.seconds) * 1000
        var next = 0
        while next < balls.count {
            let elapsed = Clock.bootMilliseconds() - began
            try crowd.change(at: Double(elapsed) / Double(span))
            while next < balls.count, elapsed >= span * Int64(next) / Int64(balls.count) {
                try publish(balls[next], commentary)
                next += 1
                if next == turn, cluster.canKill, plan.kills { try failover.strike() }
            }
            try failover.watch()
            try view.refresh(at: elapsed)
            Waiting.pause(milliseconds: 20)
        }
        try crowd.change(at: 1)
        try crowd.awaitStarts()
        board.finish()
        commentary.expectEnd(ball: board.ball)
        try hand(MatchPayload.end(board), important: true, commentary)
        try awaitFailover(failover)
        try view.settle(board)
        try crowd.everybodyBack()
    }

    /// Waits for a failover that is still under way, and brings the killed node back.
    private func awaitFailover(_ failover: DemoFailover) throws(Fault) {
        guard failover.hasKilled else { return }
        let deadline = Clock.bootMilliseconds() + 20_000
        while !failover.didFailOver, Clock.bootMilliseconds() < deadline {
            try failover.watch()
            Waiting.pause(milliseconds: 20)
        }
        try failover.restart()
    }

    private func publish(_ ball: Ball, _ commentary: Commentary) throws(Fault) {
        board.bowl(ball)
        if ball.isWicket { wickets += 1 }
        let alert = ball.isWicket ? "\(ball.dismissed) is out, \(ball.wicketKind), bowled by \(ball.bowler)" : nil
        try hand(MatchPayload.update(board, alert: alert), important: ball.isWicket, commentary)
    }

    private func hand(_ payload: [UInt8], important: Bool, _ commentary: Commentary) throws(Fault) {
        guard commentary.say(payload, ball: board.ball, important: important) else {
            throw Fault(.overloaded, "the client's publish queue is full")
        }
    }
}
