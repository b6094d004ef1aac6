import LiveActivity
import Testing
import Wire

/// Source code written for 0.1 still compiles and means the same.
@Suite struct DeprecatedNameTests {
    @available(*, deprecated)
    @Test func channelDescriptions() {
        let channel = ChannelDescription(
            channel: "match/7", state: .active, channelID: "", storage: .mostRecent, instance: 3,
            createdAtMilliseconds: 9)
        #expect(channel.instance == 3 && channel.createdAtMilliseconds == 9)
    }
}
