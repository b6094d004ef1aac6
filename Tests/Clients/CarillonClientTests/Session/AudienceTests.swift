import Testing
import Wire

@testable import CarillonClient

/// The client sends no start that the node would misread.
@Suite struct AudienceTests {
    private func start(_ aps: String = "", _ audience: Audience? = nil) throws -> Publish {
        Publish(
            target: try #require(Target(app: "a", kind: .activity, name: "m")), id: try #require(EventID("1")),
            payload: Array(#"{"aps":{\#(aps)}}"#.utf8), user: "u", audience: audience)
    }

    @Test func aNodeWithoutTheCapabilityGetsOnlyPlainStarts() throws {
        var driver = SessionDriver()
        driver.open(credit: 1)
        driver.submit(try start("", Audience(topics: ["t"])), tag: 1)
        driver.submit(try start(#""localized-alerts":{}"#), tag: 2)
        driver.submit(try start(), tag: 3)
        #expect(driver.results() == ["1 unsupported-version", "2 unsupported-version"])
        #expect(driver.sent().count == 1)
    }

    @Test func aNodeWithoutTheCapabilitiesGetsNoTimelineAndNoReplace() throws {
        var (cleared, replacing) = (try start(), try start())
        (cleared.timeline, replacing.replace) = ([], true)
        var driver = SessionDriver()
        driver.open()
        driver.submit(cleared, tag: 1)
        driver.submit(replacing, tag: 2)
        #expect(driver.results() == ["1 unsupported-version", "2 unsupported-version"] && driver.sent().isEmpty)
        driver.session.nodeCapabilities = ["timelines", "replace"]
        replacing.timeline = []
        driver.submit(replacing, tag: 3)
        #expect(driver.sent().count == 1)
    }

    @Test func aTimelineThatWouldCloseTheConnectionIsRefusedAtOnce() throws {
        var (many, large) = (try start(), try start())
        many.timeline = Array(repeating: TimelineEntry(atMilliseconds: 1, payload: []), count: 300)
        large.timeline = [TimelineEntry(atMilliseconds: 1, payload: Array(repeating: 32, count: 70_000))]
        var driver = SessionDriver()
        driver.submit(many, tag: 1)
        driver.submit(large, tag: 2)
        #expect(driver.results() == ["1 bad-field", "2 too-large"])
    }

    @Test func anAudienceThatExceedsAFrameIsRefusedAtOnce() throws {
        var driver = SessionDriver()
        let users = [String](repeating: String(repeating: "u", count: 100), count: 700)
        driver.submit(try start("", Audience(users: users)), tag: 1)
        #expect(driver.results() == ["1 bad-field"])
    }
}
