import CarillonActivityTypes
import Testing
import Wire

@testable import CarillonGateway

/// A sign-out ends the cards unless it says otherwise.
@Suite struct SignOutDefaultTests {
    private let node: LoneNode = LoneNode {
        $0.access = AccessControl(
            producers: ["all": .init(apps: ["shop"], prefixes: [], devices: [""], starts: [""])], admins: [:],
            insecure: false)
    }

    /// Whether each sign-out that has reached the core ends the cards.
    private var ends: [Bool] {
        node.requests.compactMap { request in
            guard case .devices(let input) = request, case .signOut(_, let ends) = input.operation else { return nil }
            return ends
        }
    }

    private func frames(_ fields: String) -> [[UInt8]] {
        let header = #"{"command":"devices","seq":1,"app":"shop","action":"remove","user":"ann"\#(fields)}"#
        return [Array("CRL1".utf8), Array(header.utf8)]
    }

    @Test(arguments: [("", true), (#","end":null"#, true), (#","end":true"#, true), (#","end":false"#, false)])
    func theCardsEndOnThisNodeAndOnAnother(fields: String, expected: Bool) throws {
        let request = try ProducerMessage.decode(frames(fields)).get()
        _ = node.greet(Principal(user: "all", credential: "all", role: .producer))
        _ = node.submit(request)
        node.hand(request, of: "all")
        #expect(ends == [expected, expected])
    }

    @Test func aNodeOfTheLastReleaseOmitsAnEndThatIsFalse() {
        node.hand(content: .frames(frames("")), of: "all")
        #expect(ends == [false])
    }
}
