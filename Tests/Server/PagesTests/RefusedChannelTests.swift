import CarillonOverview
import LiveActivity
import Testing
import Wire

@testable import CarillonPages

/// What `why` says about a channel whose events are refused.
@Suite struct RefusedChannelTests {
    @Test(arguments: [false, true]) func theRefusalIsNamedWithItsRepair(isLate: Bool) {
        var dispute = Dispute(.revision, .reset, isLate: isLate)
        dispute.count = 3
        let channel: JSONValue = [
            "app": "shop", "kind": "channel", "name": "my match", "event": "update", "outcome": "apns_accepted",
            "refused_events": dispute.json,
        ]
        let why = PlainAnswer.why("my match", [NodeResponse(name: "n1", result: .success(["names": [channel]]))])
        #expect(why.isWell, "the exit status stays")
        #expect(why.text.hasPrefix("The last 3 events for my match were refused as superseded") == !isLate)
        #expect(why.text.contains("carillon channel reset --yes --app shop 'my match'"))
        #expect(why.json["not_applied"] == [] && why.json["refused_channels"]?[0]?["channel"] == "my match")
    }

    @Test func anEndedChannelIsNotToldToPut() {
        let channel: JSONValue = ["kind": "channel", "name": "match", "event": "end", "outcome": "apns_accepted"]
        let why = PlainAnswer.why("match", [NodeResponse(name: "n1", result: .success(["names": [channel]]))])
        #expect(why.text.contains("`begin=true`") && !why.text.contains("`put`"))
    }
}
