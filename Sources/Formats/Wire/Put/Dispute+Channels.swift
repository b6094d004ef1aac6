import Codes
package import LiveActivity

/// The words for a channel's refused events. A channel has no `put`, so only a few causes occur.
extension Dispute {
    /// A clause that follows "because".
    package var channelReason: String {
        switch cause {
        case .revision: "the channel has had a higher `revision`"
        case .runEnded: "the channel has ended"
        case .runReplaced: "that `instance` has ended"
        case .scheduledEnd: "the channel has a scheduled end"
        case .reusedID: "an earlier event had that `id` with other content"
        default: cause.text
        }
    }

    package func command(app: String, channel: String) -> String {
        let verb: String = repair == .end ? "end" : repair == .forget ? "forget" : "reset"
        return "carillon channel \(verb) --yes --app \(ShellWord.quoted(app)) \(ShellWord.argument(channel))"
    }

    /// As commands print it, with its name and the repair's command line.
    package func json(app: String, channel: String) -> JSONValue {
        let name: [JSONValue.Member] = [.init("app", .string(app)), .init("channel", .string(channel))]
        return .object(name + (json.object ?? []) + [.init("command", .string(command(app: app, channel: channel)))])
    }
}
