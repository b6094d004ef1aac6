import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

/// What `put` remembers, in exports and without a lease.
@Suite struct PutTransferTests {
    private static let call = #"{"state":{"n":1},"run":"b","alert":{"title":"Go"},"users":["aa"],"#

    @Test(arguments: [#""attributes_type":"Score"}"#, #""fallback":true}"#], [false, true])
    func anImportKeepsRunsAlertsAndAudiences(fields: String, resumes: Bool) throws {
        var source = Stadium(renewAfter: 0, fans: [Stadium.fan("aa", os: "17.2")])
        #expect(try source.put(#"{"state":{},"run":"a"}"#) == "opened")
        #expect(try source.put(Self.call + fields) == "opened")
        let lines = try source.export()
        var target = Stadium(renewAfter: 0, fans: [])
        target.driver.now = source.driver.now.advanced(byMilliseconds: 20_000)
        #expect(try target.restore(lines, resumes: resumes).created == lines.count)
        #expect(try target.export().contains { String(decoding: $0, as: UTF8.self).contains(#""lasting":true"#) })
        #expect(try target.put(#"{"state":{},"run":"a"}"#) == "ended")
        #expect(try target.put(Self.call + fields) == (resumes ? "unchanged" : "updated"))
        #expect(target.arrived.isEmpty)
    }

    @Test(arguments: [false, true]) func anImportedTokenStillWaitsForItsRun(hasState: Bool) throws {
        var source = Stadium()
        if hasState { #expect(try source.put(#"{"state":{},"run":"a"}"#) == "opened") }
        var input = RegisterInput(origin: 1, key: CoreDriver.activity(), destination: CoreDriver.token("0b"))
        input.setRun(named: "c")
        source.send(.register(input))
        let lines = try source.export()
        var target = Stadium()
        target.driver.now = source.driver.now.advanced(byMilliseconds: 20_000)
        #expect(try target.restore(lines, resumes: true).created == lines.count)
        #expect(try target.export() == lines)
        for (run, reached) in [("b", []), ("c", ["0b"])] {
            #expect(try target.put(#"{"state":{},"run":"\#(run)"}"#) == "opened")
            target.run()
            #expect(target.arrived.map(\.address) == reached)
        }
    }

    @Test func anUnchangedCallNeedsTheLease() throws {
        var stadium = Stadium()
        #expect(try stadium.put(#"{"state":{}}"#) == "opened")
        stadium.driver.core.maySend = false
        #expect(try stadium.put(#"{"state":{}}"#) == "shard-moves")
    }
}
