import Codes
import LiveActivity
import Testing
import Wire

@testable import carillon

/// The warnings of `carillon channel delete`.
@Suite struct ChannelUseTests {
    private var use = ChannelUse(
        app: "shop", channel: ChannelDescription(channel: "my match", state: .active, channelID: "QQ==", storage: .none)
    )

    @Test mutating func onlyAnEndedChannelGetsNone() {
        #expect(use.warnings.count == 1 && use.warnings[0].contains("no event and no end"))
        use.progress = .ended
        #expect(use.warnings.isEmpty)
    }

    @Test mutating func eachUseIsNamed() {
        (use.progress, use.activities, use.failure) = (.running, ["a", "b"], Fault(.noAnswer))
        let expected: [String] = ["--app shop 'my match'`", "2 running activities (a, b)", "checked: no-answer"]
        #expect(use.warnings.count == 3 && zip(use.warnings, expected).allSatisfy { $0.contains($1) })
    }

    @Test mutating func aConfirmedDeletionGetsNoAdviceThatComesTooLate() {
        (use.progress, use.isConfirmed) = (.running, true)
        #expect(use.warnings == ["my match has not ended, so its cards keep running."])
    }
}
