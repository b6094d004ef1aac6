import CarillonOverview
import Codes
import LiveActivity
import Testing

@testable import carillon

/// What `carillon keys rotate` says is left to do.
@Suite struct KeyChangeTests {
    private func change(_ role: String = "producer", name: String = "scores") -> KeyChange {
        KeyChange(
            name: name, role: role, former: "OLD", next: "NEW", publicFile: "scores.next.key",
            secretFile: "scores.next.key_secret")
    }

    private func response(_ node: String, own: String = "", former: Int64 = 0, next: Int64? = 0) -> NodeResponse {
        var keys: [JSONValue] = [
            ["role": "producer", "public_key": "OLD", "connections": .integer(former)],
            ["role": "node", "public_key": "OLD", "connections": 0],
        ]
        for role in ["producer", "node"] where next != nil {
            keys.append(["role": .string(role), "public_key": "NEW", "connections": .integer(next ?? 0)])
        }
        return NodeResponse(
            name: node, result: .success(["node": .string(node), "own_key": .string(own), "keys": .array(keys)]))
    }

    @Test func theFormerKeyGoesWhenEverybodyHasTheNewOne() {
        var change = change()
        change.read([response("n1", former: 2, next: nil), response("n2", former: 1)])
        #expect(!change.isKnownEverywhere)
        #expect(change.leftToDo.count == 2)
        #expect(change.leftToDo[0].hasPrefix("the new key is missing on n1"))
        #expect(change.leftToDo[1].hasPrefix("3 connections of scores to n1, n2 with the old key"))
        change.read([response("n1"), response("n2")])
        #expect(change.isKnownEverywhere)
        #expect(change.leftToDo.map { $0.hasPrefix("scores has not connected with its new key yet") } == [true])
        change.read([response("n1"), response("n2", next: 1)])
        #expect(change.leftToDo == [])
        #expect(change.leftToTakeBack.count == 1)
    }

    @Test func nobodyKnowsWhoIsConnectedToASilentNode() {
        var change = change()
        change.read([response("n1", next: 1), NodeResponse(name: "n2", result: .failure(Fault(.noAnswer)))])
        #expect(change.leftToDo.map { $0.hasPrefix("n2 is not responding") } == [true])
    }

    @Test func aNodeIsStartedAgainWithItsNewKey() {
        var change = change("node", name: "n1")
        change.read([response("n1", own: "OLD", next: nil), response("n2", own: "X")])
        #expect(change.isKnownEverywhere, "a node needs not know itself")
        #expect(change.leftToDo.map { $0.hasPrefix("n1 still uses its old key") } == [true])
        #expect(change.leftToDo[0].contains("give every producer"))
        #expect(change.conclusion.contains("cannot see"))
        #expect(change.leftToTakeBack == [])
        change.read([response("n1", own: "NEW"), response("n2", own: "X")])
        #expect(change.leftToDo == [])
        #expect(change.leftToTakeBack.count == 1)
    }
}
