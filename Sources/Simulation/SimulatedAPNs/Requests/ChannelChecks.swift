internal import Codes
internal import LiveActivity

/// Checks of the channel that a request names, and of requests to create a channel (Docs/APNs.md 3.3).
extension SimulatedAPNs {
    func checkChannelID(_ inquiry: Inquiry) throws(SimulatedRefusal) {
        guard let id = inquiry.fields.channelID else { throw SimulatedRefusal(.missingChannelID) }
        guard !id.isEmpty, id.utf8.count <= Limits.channelIDBytes, Base64.decode(id.utf8) != nil
        else { throw SimulatedRefusal(.badChannelID) }
    }

    func checkChannel(_ inquiry: Inquiry) throws(SimulatedRefusal) {
        // Observed in Apple's sandbox; the documentation names ChannelNotRegistered for a delete too.
        let reason: SimulatedReason = inquiry.fields.method == "DELETE" ? .badPath : .channelNotRegistered
        if faults.denial == .channelNotRegistered { throw SimulatedRefusal(reason, isOrdered: true) }
        guard let id = inquiry.fields.channelID, let channel = channels[id],
            channel.bundleID == inquiry.app?.bundleID
        else { throw SimulatedRefusal(reason) }
    }

    func checkExpirationForPolicy(_ inquiry: Inquiry) throws(SimulatedRefusal) {
        guard let id = inquiry.fields.channelID, channels[id]?.policy == StoragePolicy.none else { return }
        if inquiry.expirationMilliseconds != 0 { throw SimulatedRefusal(.badExpirationDate) }
    }

    func checkChannelRequest(_ inquiry: inout Inquiry) throws(SimulatedRefusal) {
        guard let members = parsed(inquiry.request.body)?.object else { throw SimulatedRefusal(.badRequestPayload) }
        var policy: StoragePolicy?
        var pushType: String?
        for member in members {
            switch member.name {
            case "message-storage-policy":
                policy = member.value.integer.flatMap { UInt8(exactly: $0) }.flatMap(StoragePolicy.init)
                if policy == nil { throw SimulatedRefusal(.badRequestParams) }
            case "push-type":
                guard let name = member.value.string else { throw SimulatedRefusal(.invalidPushType) }
                pushType = name
            default: throw SimulatedRefusal(.badRequestParams)
            }
        }
        guard let pushType else { throw SimulatedRefusal(.missingPushType) }
        guard pushType.lowercased() == PushType.liveactivity.rawValue else { throw SimulatedRefusal(.invalidPushType) }
        guard let policy else { throw SimulatedRefusal(.badRequestParams) }
        inquiry.policy = policy
    }

    func checkChannelLimit(_ inquiry: Inquiry) throws(SimulatedRefusal) {
        guard let app = inquiry.app, channelIDs[app.bundleID]?.count ?? 0 >= app.channelsMax else { return }
        throw SimulatedRefusal(.cannotCreateChannelConfig)
    }
}
