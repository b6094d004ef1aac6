import CarillonTerminal
import Foundation
import Testing

@testable import carillon

/// The demo's screen before, during and after the kill.
@Suite struct DemoFrameTests {
    private enum Act: Int, CaseIterable { case opening, playing, killed, resumed, restarted, rejoined }

    private static let password: String = "crl_" + String(repeating: "0", count: 64)

    private func scene(_ act: Act, nodes: Int = 3, phones: Int = 2850, kills: Bool = true) -> DemoScene {
        var scene = DemoScene(
            nodes: (1...nodes).map { "n\($0)" }, phoneCount: phones, killShare: kills ? 0.75 : nil, seconds: 60)
        scene.console = DemoScene.ConsoleLink(url: "http://127.0.0.1:17229/", password: Self.password)
        if act == .opening { return scene }
        for ball in Ball.final().prefix(150) { scene.board.bowl(ball) }
        (scene.owner, scene.responding, scene.progress) = ("n1", Set(scene.nodes), 0.5)
        let card = DemoScene.Card(ball: 148, score: "KKR 46/1 (4.3)", target: 114, news: "dot ball")
        scene.fans = DemoScene.Fans(card: card, online: phones, withCard: phones, behindMilliseconds: 600)
        if act == .playing { return scene }
        scene.outage = Outage(victim: "n1", epoch: 1, killedAt: 0)
        if act == .killed { return scene }
        scene.owner = "n\(nodes)"
        scene.outage?.observe(owner: .init(name: "n\(nodes)", epoch: 2, since: 3000), hasNewUpdate: true, now: 3100)
        if act != .resumed { scene.outage?.recordRestart() }
        scene.isHealthy = act == .rejoined
        return scene
    }

    private func text(_ scene: DemoScene) -> String {
        DemoFrame(scene: scene, paint: Painter(isOn: false)).lines.joined(separator: "\n")
    }

    @Test(arguments: [1, 2, 3, 4, 9, 12]) func everyFrameFitsAndKeepsItsHeight(nodes: Int) {
        for act in Act.allCases {
            let scene: DemoScene = scene(act, nodes: nodes, phones: 1_000_000)
            let lines: [String] = DemoFrame(scene: scene, paint: Painter(isOn: true)).lines
            #expect(lines.count == 23 && lines.last == Self.password)
            #expect(lines.filter { TextWidth.columns($0) > 79 } == [])
        }
    }

    @Test func theKillIsAnnouncedOnlyIfItComes() {
        #expect(text(scene(.opening)).contains("it kills the node"))
        #expect(text(scene(.playing)).contains("n1 is killed in 15 s"))
        let peaceful: String = text(scene(.playing, kills: false))
        #expect(peaceful.contains("No node is killed") && !peaceful.contains("Coming up"))
    }

    @Test func theLineRunsThroughTheOwner() {
        #expect(text(scene(.playing)).contains("╭─▶│ ● owns the match  │──╮"))
        #expect(text(scene(.resumed)).contains("╰─▶│ ● owns the match  │──╯"))
        #expect(text(scene(.resumed, nodes: 12)).contains("╰─▶ n12 ● owns the match"))
        let outage: String = text(scene(.killed))
        #expect(outage.contains("× KILLED") && !outage.contains("▶") && !outage.contains("owns the match"))
    }

    @Test func phonesThatHaveAllThatAPNsHasCanStillBeBehind() {
        #expect(text(scene(.playing)).contains("2,850 of 2,850"))
        #expect(text(scene(.killed)).contains(" 0 of 2,850"))
        var stalled: DemoScene = scene(.playing)
        stalled.fans?.behindMilliseconds = 2400
        #expect(text(stalled).contains(" 0 of 2,850") && text(stalled).contains("2 updates behind (2.4 s)"))
    }

    @Test func theStorySaysWhatFansNoticed() {
        #expect(!text(scene(.killed)).contains("took over"))
        #expect(text(scene(.resumed)).contains("n3 took over. Fans saw the score pause for 3.1 s"))
        #expect(text(scene(.restarted)).contains("Restarted n1. It is catching up"))
        #expect(text(scene(.rejoined)).contains("Restarted n1. It has rejoined"))
    }

    @Test func noFrameNeedsPipelineTerms() {
        let all: String = Act.allCases.map { text(scene($0)) }.joined().lowercased()
        let terms: [String] = ["ingest", "admit", "conflat", "dispatch", "settle", "shard", "epoch", "lease", "p50"]
        #expect(terms.filter { all.contains($0) } == [])
    }

    @Test func theLastLineIsACommand() {
        func last(_ program: String, passed: Bool) -> String? {
            DemoFrame.nextStep(program: program, wentAsPlanned: passed, paint: Painter(isOn: false)).last
        }
        #expect(last("carillon", passed: true) == "  carillon init --phones --environment simulator")
        #expect(last("/Jo's code/carillon", passed: false) == #"  '/Jo'\''s code/carillon' demo --keep"#)
    }
}
