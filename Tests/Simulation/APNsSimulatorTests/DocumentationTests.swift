import CarillonSimulatedAPNs
import Testing

@testable import CarillonAPNsSimulator

/// Docs/Simulator.md says what the simulator does. `CARILLON_UPDATE_DOCS=1 swift test --filter DocumentationTests`
/// regenerates the tables of its error reference.
@Suite(.serialized) struct DocumentationTests {
    private static let page = "Docs/Reference/SimulatorErrors.md"

    @Test func theOrderOfChecks() throws {
        try Page.compare(Self.page, part: "order of checks", with: ProvocationPage.order())
    }

    @Test func howToProvokeEveryReason() throws {
        try Page.compare(Self.page, part: "reasons", with: ProvocationPage.reasons())
    }

    /// The order in the page is the order of every kind of request.
    @Test func checksStandInTheirOrder() {
        for operation in SimulatedOperation.allCases {
            let order = Check.order(of: operation)
            #expect(order == Check.allCases.filter(order.contains))
        }
        #expect(Set(Check.allCases) == Set(SimulatedOperation.allCases.flatMap(Check.order)))
    }

    @Test func everyNameIsThere() throws {
        let pages: [String] = ["Docs/Simulator.md", "Docs/Reference/SimulatorControl.md", Self.page]
        let bytes = try pages.flatMap { try TestFile.contents(Page.root + "/" + $0) }
        let text = String(decoding: bytes, as: UTF8.self)
        let names =
            SimulatedReason.allCases.map(\.rawValue) + Faults.Sabotage.allCases.map(\.rawValue)
            + CountRule.allCases.map(\.rawValue) + SwitchRule.allCases.map(\.rawValue)
        for name in names { #expect(text.contains("`\(name)`"), "\(name)") }
    }
}
