import CarillonActivityTypes
import CarillonKeys
import CarillonPrimitives
import LiveActivity

/// Finds the activities with a start whose `input-push-channel` is a given channel ID, even a cancelled start.
struct ChosenChannels {
    private var activities = LargeMap<[UInt8], Set<KeyState>>()
    private var channelIDs = LargeMap<KeyState, [[UInt8]]>()

    func activities(on channelID: [UInt8]) -> Set<KeyState> { activities[channelID] ?? [] }

    mutating func add(_ keyState: KeyState, to channelID: [UInt8]) {
        guard activities.change(channelID, from: [], { $0.insert(keyState).inserted }) else { return }
        channelIDs.change(keyState, from: []) { $0.append(channelID) }
    }

    mutating func remove(_ keyState: KeyState) {
        for channelID in channelIDs.removeValue(forKey: keyState) ?? [] {
            activities.change(channelID) { $0.remove(keyState) }
            activities.removeValue(forKey: channelID, if: \.isEmpty)
        }
    }
}

extension StartRequest {
    /// The start's `input-push-channel`. Reading it takes a scan of the payload.
    var chosenChannelID: [UInt8]? {
        guard options.followsChannel,
            let id = RawObject(RawObject(Array(storedEvent.record.payload))?["aps"] ?? [])?["input-push-channel"]
        else { return nil }
        return (try? JSONValue(parsing: id.span))?.string.map { Array($0.utf8) }
    }
}
