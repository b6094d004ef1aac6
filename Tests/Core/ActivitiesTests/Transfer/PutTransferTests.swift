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

    /// Returns the result or the refusal.
    private func put(_ body: String, to stadium: inout Stadium) throws -> String? {
        let target = try #require(Target(app: "shop", kind: .activity, name: "order"))
        let publish = try PutBody.decode(Array(body.utf8), as: .update, for: target)
        var event = CoreDriver.event("unnamed")
        (event.payload, event.timeline) = (publish.payload, publish.timeline)
        event.layout = try #require(
            PayloadInspector().inspect(publish.payload.span, as: .device, nowMilliseconds: 0).layout)
        let audience = StartTargets(recipients: (publish.audience?.users ?? []).map { .init(user: Array($0.utf8)) })
        let input = PutInput(
            event: event, priority: nil, audience: publish.audience == nil ? nil : audience,
            wantsFallback: publish.fallback, call: try #require(publish.put))
        let effects = stadium.send(.put(input))
        stadium.run()
        for case .put(let response) in effects.replies { return response.result.rawValue }
        return effects.refusals.first
    }

    @Test(arguments: [#""attributes_type":"Score"}"#, #""fallback":true}"#], [false, true])
    func anImportKeepsRunsAlertsAndAudiences(fields: String, resumes: Bool) throws {
        var source = Stadium(renewAfter: 0, fans: [Stadium.fan("aa", os: "17.2")])
        #expect(try put(#"{"state":{},"run":"a"}"#, to: &source) == "opened")
        #expect(try put(Self.call + fields, to: &source) == "opened")
        let lines = try source.export()
        var target = Stadium(renewAfter: 0, fans: [])
        target.driver.now = source.driver.now.advanced(byMilliseconds: 20_000)
        #expect(try target.restore(lines, resumes: resumes).created == lines.count)
        #expect(try target.export().contains { String(decoding: $0, as: UTF8.self).contains(#""lasting":true"#) })
        #expect(try put(#"{"state":{},"run":"a"}"#, to: &target) == "ended")
        #expect(try put(Self.call + fields, to: &target) == (resumes ? "unchanged" : "updated"))
        #expect(target.arrived.isEmpty)
    }

    @Test func anUnchangedCallNeedsTheLease() throws {
        var stadium = Stadium()
        #expect(try put(#"{"state":{}}"#, to: &stadium) == "opened")
        stadium.driver.core.maySend = false
        #expect(try put(#"{"state":{}}"#, to: &stadium) == "shard-moves")
    }
}
