internal import CarillonDelivery
internal import CarillonHTTP2
internal import Codes
internal import LiveActivity

extension ChannelJob {
    /// Reads a successful response; fails if a required header or field is missing.
    func read(_ response: ClientResponse, place: String) -> Result<ChannelAnswer, Fault> {
        func unreadable(_ detail: String) -> Result<ChannelAnswer, Fault> {
            .failure(Fault(.apnsAnswerUnreadable, detail, at: place))
        }
        switch request {
        case .create:
            guard let channelID = response.headers.text("apns-channel-id").map({ Array($0.utf8) }),
                ChannelID.isValid(channelID)
            else {
                return unreadable("HTTP \(response.status) without a usable apns-channel-id")
            }
            return .success(.created(channelID: channelID))
        case .read:
            guard let number = ResponseBody.storagePolicy(in: response.body),
                let policy = UInt8(exactly: number).flatMap(StoragePolicy.init)
            else { return unreadable("no message-storage-policy of 0 or 1") }
            return .success(.policy(policy))
        case .delete: return .success(response.status < 300 ? .deleted : .missing)
        case .list:
            guard let channels = ResponseBody.channels(in: response.body) else {
                return unreadable("the list of channels is incomplete")
            }
            if case .read(let channelID) = operation {
                guard channels.contains(where: { $0.utf8.elementsEqual(channelID) }) else { return .success(.missing) }
                return .failure(Fault(.apnsBusy, "HTTP 404 for a channel that APNs lists", at: place))
            }
            return .success(.listed(channels.map { Array($0.utf8) }))
        }
    }

    /// Whether a create may have been carried out although APNs reports an error. Apple does not promise that a request
    /// has no effect after a 5xx. We assume that only for a 503, whose server is not serving at all.
    func mayHaveMadeChannel(despite response: ProviderResponse) -> Bool {
        !isIdempotent && response.status >= 500 && response.status != 503
    }

    /// Converts APNs' refusal of this job into the fault that its caller gets.
    func refusal(_ verdict: Verdict, _ context: AppContext) -> Fault {
        var detail = "\(verdict.response.text) for \(context.app.bundleID) in \(context.app.environment.rawValue)"
        if verdict.response.reason?.isBroadcastDisabled == true {
            detail += ": enable Broadcast Capability for this App ID in your Apple Developer account"
        }
        let place = context.app.manage.authority
        if mayHaveMadeChannel(despite: verdict.response) { return Fault(.apnsAnswerLost, detail, at: place) }
        return switch verdict.reaction {
        case .later: Fault(.apnsBusy, detail, at: place)
        case .signAgain, .configuration(.credentials): Fault(.providerTokenRefused, detail, at: place)
        // The cause is unclear, so report it as temporary: a final refusal would lose events waiting for the channel.
        case .reconnect, .unclear: Fault(.apnsBusy, detail, at: place)
        case .configuration(.topic) where verdict.response.reason == nil: Fault(.apnsBusy, detail, at: place)
        case .accepted, .fix, .dropToken, .configuration(.topic), .channelGone, .channelLimit:
            Fault(.apnsRefused, detail, at: place)
        }
    }
}

/// Checks the form of APNs channel IDs, which are base64 of a length that Apple does not state (Docs/APNs.md 3.3).
enum ChannelID {
    static let lengthMax = 256

    static func isValid(_ text: [UInt8]) -> Bool {
        (1...lengthMax).contains(text.count)
            && text.allSatisfy {
                (0x30...0x39).contains($0) || (0x41...0x5A).contains($0) || (0x61...0x7A).contains($0)
                    || $0 == UInt8(ascii: "+") || $0 == UInt8(ascii: "/") || $0 == UInt8(ascii: "=")
            }
    }
}
