internal import CarillonAPNsSimulator
internal import CarillonClient
internal import CarillonOverview
internal import CarillonSimulatedAPNs
internal import Codes
internal import Loops
internal import Wire

/// One run of the demo from the start of its processes to the verdict.
final class Demo {
    private let plan: DemoPlan
    private let output: DemoOutput
    private let cluster: DemoCluster
    private var board = Scoreboard()
    private var wickets = 0
    private var drinks = DrinksBreak()
    /// What the screen shows until the first ball.
    private var opening: DemoScene

    init(_ plan: DemoPlan, _ cluster: DemoCluster, _ output: DemoOutput) {
        self.plan = plan
        self.cluster = cluster
        self.output = output
        let balls: [Ball] = Ball.final()
        let killShare = Double(DemoPlan.turn(of: balls) - 1) / Double(balls.count)
        opening = DemoScene(
            nodes: cluster.nodes,
            phoneCount: plan.channelDevices + plan.tokenDevices + (cluster.sendsToAndroid ? plan.androidDevices : 0),
            killShare: cluster.canKill && plan.kills ? killShare : nil, seconds: plan.seconds)
    }

    /// Plays the match, ends all processes, and returns whether every promise held.
    func run(keepsFiles: Bool) throws(Fault) -> Bool {
        defer {
            output.close()
            cluster.close(keep: keepsFiles, output)
        }
        output.log(cluster.opening)
        show(preparation: cluster.opening)
        let console = try cluster.console()
        let control = try cluster.open()
        let commentary = try Commentary(cluster)
        let watch = NodeWatch(try cluster.connections())
        watch.start()
        try waitForNodes(watch)
        if let console {
            let login: String = console.password.map { " (any name, password \($0))" } ?? ""
            output.log("Watch it in a browser: \(console.url)\(login)")
        }
        opening.console = console
        opening.responding = Set(cluster.nodes)
        show(preparation: "Registering the fans' phones and the teams that they follow …")
        let crowd = try Crowd(plan, control, commentary, hasAndroid: cluster.sendsToAndroid)
        show(preparation: "One request is starting the card on every follower's phone …")
        let channelID: String = try start(commentary, crowd)
        if let sabotage = plan.sabotage.flatMap(Faults.Sabotage.init(rawValue:)) {
            try control.setFaults([.sabotage(sabotage)])
            output.printLine("Sabotage: \(sabotage.rawValue). The final checks should fail.")
        }
        let failover = try DemoFailover(cluster, control, channelID: channelID, commentary, output)
        let view = DemoView(output, opening, control, channelID: channelID, commentary, watch, failover)
        try play(commentary, crowd, view, failover, watch)
        try finish(commentary, crowd, view, failover)
        output.close()
        let verdict = try Promises(control, crowd, commentary, board, wickets: wickets)
            .check(output, failover)
        watch.stop()
        failover.close()
        Waiting.until { await commentary.close() }
        return verdict
    }

    private func show(preparation: String) {
        opening.preparation = preparation
        output.draw(opening)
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
        output.log("\(cluster.nodes.count) nodes are ready; \(watch.coordinator) is the coordinator.")
    }

    /// Starts the match by topic, and returns the ID of the channel that the cluster has created for it.
    private func start(_ commentary: Commentary, _ crowd: Crowd) throws(Fault) -> String {
        try commentary.start(MatchPayload.start(board))
        try crowd.awaitStarts()
        let funnel: FunnelView = try commentary.funnel()
        guard !funnel.channelID.isEmpty else { throw Fault(.channelFailed, "the start did not get a channel") }
        output.log(
            "One start for \(Commentary.topics.joined(separator: " and ")) targeted \(funnel.targeted) phones. "
                + "Those on iOS 18 use a channel, and \(funnel.tokenReported) on iOS 17 reported a token."
                + (crowd.android.map { " \($0.count) are on Android." } ?? ""))
        return funnel.channelID
    }

    /// Publishes ball after ball, evenly over the time of the plan.
    private func play(
        _ commentary: Commentary, _ crowd: Crowd, _ view: DemoView, _ failover: DemoFailover, _ watch: NodeWatch
    )
        throws(Fault)
    {
        let balls = Ball.final()
        let turn = DemoPlan.turn(of: balls)
        var began = Clock.bootMilliseconds()
        let span = Int64(plan.seconds) * 1000
        var next = 0
        while next < balls.count {
            let elapsed = Clock.bootMilliseconds() - began
            let share = Double(elapsed) / Double(span)
            let isOnBreak: Bool = try holdsForLateFollowers(at: share, crowd, view)
            try crowd.change(at: share)
            if isOnBreak { began += DrinksBreak.overrun(elapsed: Clock.bootMilliseconds() - began, span: span) }
            while !isOnBreak, next < balls.count, elapsed >= span * Int64(next) / Int64(balls.count) {
                try publish(balls[next], commentary)
                next += 1
                guard next == turn, opening.killShare != nil else { continue }
                try kill(commentary, view, failover, watch)
                // However late the kill was, the rest of the match follows it at the usual pace.
                began = Clock.bootMilliseconds() - span * Int64(next - 1) / Int64(balls.count)
                break
            }
            try view.advance(to: elapsed, isOnBreak: isOnBreak)
            try tick(view, failover)
        }
    }

    private func holdsForLateFollowers(at share: Double, _ crowd: Crowd, _ view: DemoView) throws(Fault) -> Bool {
        func isChannelCurrent() throws(Fault) -> Bool {
            // A sabotaged channel may never show the ball.
            guard plan.sabotage == nil else { return true }
            return try view.ballOnChannel() >= board.ball
        }
        let step: DrinksBreak.Step = try drinks.step(
            at: share, now: Clock.bootMilliseconds(), isChannelCurrent: isChannelCurrent,
            haveAllStarted: crowd.haveAllStarted)
        if step == .join { try crowd.addLateFollowers() }
        return step != .play
    }

    /// Holds the match until its owner is killed.
    private func kill(_ commentary: Commentary, _ view: DemoView, _ failover: DemoFailover, _ watch: NodeWatch)
        throws(Fault)
    {
        while !commentary.state.isAnswered { try tick(view, failover) }
        let began: Int64 = Clock.bootMilliseconds()
        while try !failover.strike(
            isHealthy: watch.health.isHealthy, waitedMilliseconds: Clock.bootMilliseconds() - began)
        {
            try tick(view, failover)
        }
    }

    /// Publishes the end, waits for a failover that is still under way, and brings the killed node back.
    private func finish(_ commentary: Commentary, _ crowd: Crowd, _ view: DemoView, _ failover: DemoFailover)
        throws(Fault)
    {
        try crowd.change(at: 1)
        try crowd.awaitStarts()
        board.finish()
        commentary.expectEnd(ball: board.ball)
        try hand(MatchPayload.end(board), important: true, commentary)
        let deadline: Int64 = Clock.bootMilliseconds() + 20_000
        while failover.outage?.isOver == false, Clock.bootMilliseconds() < deadline { try tick(view, failover) }
        try failover.restart()
        // The client's timeout ends this wait. A failover that comes only now does not count.
        while !commentary.state.isAnswered {
            try view.refresh(board)
            Waiting.pause(milliseconds: 20)
        }
        try view.settle(board)
        try crowd.everybodyBack()
    }

    private func tick(_ view: DemoView, _ failover: DemoFailover) throws(Fault) {
        try failover.watch()
        try view.refresh(board)
        Waiting.pause(milliseconds: 20)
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
