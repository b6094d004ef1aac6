internal import CarillonTerminal

/// Turns a scene into at most 23 lines of 79 columns, which leave room for the cursor in 80 × 24. Pure.
struct DemoFrame {
    private static let barColumns: Int = 20
    private static let storyRows: Int = 3
    /// Pacing alone holds a ball back for about a second.
    private static let lateMilliseconds: Int64 = 2000

    let scene: DemoScene
    let paint: Painter

    var lines: [String] {
        let story: [String] = Array((story + ["", ""]).prefix(Self.storyRows))
        let blocks: [[String]] = [introduction, DemoDiagram(scene: scene, paint: paint).lines, figures, story, console]
        return Array(blocks.filter { !$0.isEmpty }.joined(separator: [""]))
    }

    /// The demo's last lines. `program` is how the shell finds this program from any directory.
    static func nextStep(program: String, wentAsPlanned: Bool, paint: Painter) -> [String] {
        let isPlainWord: Bool = program.allSatisfy { $0.isLetter || $0.isNumber || "/._-".contains($0) }
        let escaped: String = program.map { $0 == "'" ? #"'\''"# : String($0) }.joined()
        let command: String = isPlainWord ? program : "'\(escaped)'"
        guard wentAsPlanned else {
            return ["", "Next, run it again and keep the nodes' logs:", paint("  \(command) demo --keep", .bold)]
        }
        return [
            "", "Next, set up your own node and send a card to a simulated phone:",
            paint("  mkdir hello && cd hello", .bold),
            paint("  \(command) init --phones --environment simulator", .bold),
        ]
    }

    private var introduction: [String] {
        [
            paint("Carillon keeps Live Activities current, even when a server dies.", .bold),
            "This demo replays a cricket final to \(Humanized.count(scene.phoneCount)) simulated phones.",
            scene.killShare == nil
                ? "No node is killed in this run."
                : "Late in the match it kills the node in charge. Watch what the fans notice.",
        ]
    }

    private var figures: [String] {
        guard let fans = scene.fans else { return ["", ""] }
        let missed: Int = scene.board.ball - fans.card.ball
        let isInterrupted: Bool = scene.outage.map { $0.gapMilliseconds == nil } ?? false
        let isLate: Bool = missed > 0 && (isInterrupted || fans.behindMilliseconds >= Self.lateMilliseconds)
        let count: Int = isLate ? 0 : fans.withCard
        let share = Double(count) / Double(max(fans.online, 1))
        let phones: String = "\(Humanized.count(count)) of \(Humanized.count(fans.online)) keep up (iOS 18, online)"
        let delay: String =
            missed > 0
            ? "phones are \(missed) update\(missed == 1 ? "" : "s") behind (\(Self.seconds(fans.behindMilliseconds)))"
            : "phones have the latest update"
        return [
            "Match   \(Bar.text(scene.progress, columns: Self.barColumns))  \(isLate ? paint(delay, .red) : delay)",
            "Phones  " + paint("\(Bar.text(share, columns: Self.barColumns))  \(phones)", isLate ? .red : .green),
        ]
    }

    private var story: [String] {
        guard scene.fans != nil else { return [scene.preparation] }
        guard let outage = scene.outage else { return outlook }
        let kill: String = "\(paint("×", .red)) Killed \(outage.victim), the match's owner, without warning (SIGKILL)."
        guard let successor = outage.successor, let gap = outage.gapMilliseconds else {
            return [kill, "\(paint("○", .yellow)) Another node is taking over. The backend retries its updates."]
        }
        let takeover: String =
            "\(paint("●", .green)) \(successor.name) took over. "
            + paint("Fans saw the score pause for \(Self.seconds(gap)), then move on.", .bold)
        guard outage.isRestarted else { return [kill, takeover] }
        let comeback: String =
            scene.role(of: outage.victim) == .rejoining
            ? "\(paint("○", .yellow)) Restarted \(outage.victim). It is catching up with the others."
            : "\(paint("●", .green)) Restarted \(outage.victim). It has rejoined the cluster."
        return [kill, takeover, comeback]
    }

    private var outlook: [String] {
        let routine: String =
            scene.isOnBreak
            ? "Drinks break. More fans follow a team, and get a card with the current score."
            : "The backend sends each ball once. Carillon gets the newest to every phone."
        guard let share = scene.killShare else { return [routine] }
        let left = Int(((share - scene.progress) * Double(scene.seconds)).rounded(.up))
        let time: String = left > 0 ? "in \(left) s" : "in a moment"
        return [routine, paint("Coming up: \(scene.owner ?? "the match's owner") is killed \(time).", .yellow)]
    }

    private var console: [String] {
        guard let link = scene.console else { return [] }
        guard let password = link.password else { return ["In a browser: \(link.url)"] }
        return ["In a browser: \(link.url) with any name and this password:", password]
    }

    private static func seconds(_ milliseconds: Int64) -> String {
        Humanized.fixed(Double(milliseconds) / 1000, 1) + " s"
    }
}
