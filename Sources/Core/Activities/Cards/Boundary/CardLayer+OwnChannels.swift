import CarillonActivityTypes
package import CarillonKeys
package import CarillonPrimitives

/// Finds the channels that a backend has chosen for an activity's cards.
extension CardLayer {
    /// How many starts are read, which takes a scan of each payload.
    private static let scannedStartsMax: Int = 8

    /// The `StartAudience.channelCardsSince` of the newest instance's first start.
    package func channelCardsSince(of keyState: KeyState) -> WallTime? {
        records.current(of: keyState)?.anchor?.options.channelCardsSince
    }

    /// The `input-push-channel` of the newest instance's first and latest starts.
    package func chosenChannelIDs(of keyState: KeyState) -> [[UInt8]] {
        guard let plan = records[keyState], plan.instance == keyState.instance else { return [] }
        return plan.someRequests(Self.scannedStartsMax).filter { !$0.isCancelled }.compactMap(\.chosenChannelID)
    }

    /// The activities whose `chosenChannelIDs` may have this one, in no order.
    package func activities(choosing channelID: [UInt8]) -> Set<KeyState> {
        records.chosenChannels.activities(on: channelID)
    }
}
