import Testing
import Wire

/// What a backend is told when a pause leaves no room for its next run.
@Suite struct PausedPutTests {
    /// The refusal already says what to do, and the call was not wrong.
    @Test func theRefusalNamesNoRepairCommand() throws {
        let poller = try Poller()
        try poller.pause()
        for run in 1...2 {
            try poller.startCard(run)
            try poller.put(run, #""run":\#(run)"#)
            try poller.end(#""run":\#(run)"#)
        }
        #expect(try poller.put(3, #""run":3"#) == "refused: overloaded")
        let text = try #require(poller.nack).text
        #expect(text.contains("call again after the resume") && !text.contains("carillon app resume"))
    }
}
