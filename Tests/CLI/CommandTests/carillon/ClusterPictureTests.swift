import CarillonOverview
import CarillonTerminal
import Codes
import LiveActivity
import Testing

@testable import CarillonPages
@testable import carillon

/// The cluster in `status --watch` and on the console.
@Suite struct ClusterPictureTests {
    private let withoutN3 = SampleResponses.status { $0 == "n3" ? JSONValue?.none : $1 }

    private func page(_ nodes: [NodeResponse], placement: JSONValue) -> String {
        let responses: [Question: PageData.Response] = [Question(.placement): .success(placement)]
        return ClusterPage(PageData(own: "n1", nodes: nodes, responses: responses, earlier: [:], now: 0)).body.text
    }

    @Test(arguments: [60, 79]) func theWatchFitsAndLosesNoWord(width: Int) {
        let text = ClusterText(withoutN3)
        let lines = text.lines(fitting: width, wide: false, painter: Painter(isOn: true))
        #expect(lines.allSatisfy { TextWidth.columns($0) <= width })
        let words = [lines, text.summary].map { $0.joined(separator: " ").split(separator: " ") }
        #expect(words[0].starts(with: words[1]))
        #expect(lines.contains { $0.contains("UNSENT") })
    }

    @Test func aDeadNodesShardsAreUnservedAndTheOthersMayNotStop() {
        let (well, ill) = (page(SampleResponses.status(), placement: [:]), page(withoutN3, placement: [:]))
        let unserved = [well, ill].map { $0.ranges(of: "class=\"unserved\"").count }
        #expect(unserved[1] == unserved[0] + 1 && ill.contains("2,731 of 4,097 are served"))
        #expect(well.contains("Any one node is safe to stop.") && well.contains("label coordinator"))
        #expect(ill.contains("No node is safe to stop: no coordinator could be elected."))
    }

    @Test func movesShowTheirTargetsAndObstacles() {
        let report: JSONValue = [
            "state": "rebalancing", "shards_remaining": 1200, "obstacles": ["<n4> is down"],
            "nodes": [["name": "n1", "target_owned": 1024]],
        ]
        let text = page(SampleResponses.status(), placement: report)
        for part in ["1,200 shards to move", "→ 1,024", "Waiting: &lt;n4&gt; is down."] { #expect(text.contains(part)) }
    }
}
