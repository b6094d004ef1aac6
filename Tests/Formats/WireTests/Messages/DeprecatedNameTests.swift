import LiveActivity
import Testing
import Wire

/// Source code written for 0.1 still compiles and means the same.
@Suite struct DeprecatedNameTests {
    @available(*, deprecated)
    @Test func storagePolicies() {
        let storage: ChannelRequest.Storage = .newest
        let word: String = storage.rawValue
        #expect(word == "newest" && ChannelRequest.Storage(rawValue: word) == .mostRecent)
        #expect(RequestHeaders(policy: RequestHeaders.StoragePolicy(rawValue: 1)).policy == storage)
    }

    @Test func anUntypedRawValueIsStillApplesNumber() {
        #expect("\(StoragePolicy.mostRecent.rawValue)" == "1")
    }

    @available(*, deprecated)
    @Test func channelDescriptions() {
        let channel = ChannelDescription(
            channel: "match/7", state: .active, channelID: "", storage: .newest, instance: 3, createdAtMilliseconds: 9)
        #expect(channel.instance == 3 && channel.createdAtMilliseconds == 9)
    }
}
