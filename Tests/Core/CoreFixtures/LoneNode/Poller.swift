import CarillonActivityTypes
import CarillonDelivery
import CarillonGateway
import LiveActivity
import Testing
import Wire

/// A backend that calls `put` and `end` for the activity `match` on a single node.
final class Poller {
    static let anna = #""users":["u1"],"attributes_type":"T""#

    let cluster: SplitCluster
    private(set) var ack: Ack?
    private(set) var nack: Nack?
    private var statesAtPriority5: [Destination: Int64] = [:]

    init(
        identifiesCards: Bool = true, priority10PerHour: Int? = 60, _ change: (inout OwnerSettings) -> Void = { _ in }
    ) throws {
        cluster = try SplitCluster(priority10PerHour: priority10PerHour) { settings in
            if !identifiesCards { settings.cardPolicies[0] = nil }
            change(&settings)
        }
    }

    var node: LoneNode { cluster.node }

    static func alert(_ title: String) -> String { #""alert":{"title":"\#(title)","body":"b"}"# }

    /// Returns the result or the refusal.
    @discardableResult func put(_ state: Int, _ fields: String...) throws -> String {
        try call("put", "{" + ([#""state":{"n":\#(state)}"#] + fields).joined(separator: ",") + "}")
    }

    @discardableResult func end(_ fields: String...) throws -> String {
        try call("end", "{" + fields.joined(separator: ",") + "}")
    }

    @discardableResult func call(_ command: String, _ body: String) throws -> String {
        try cluster.ask(#""\#(command)","activity":"match""#, lines: [body])
        (ack, nack) = (nil, nil)
        if case .ack(let ack) = node.lastResponse { self.ack = ack }
        if case .nack(let nack) = node.lastResponse { self.nack = nack }
        return ack?.put?.result.rawValue ?? "refused: \(nack?.slug ?? "")"
    }

    /// The app registers the token of a card on the device of user `u1`, or of another. Returns the token's instance.
    @discardableResult func startCard(_ token: Int = 1, user: Int = 1, _ fields: String = "") throws -> UInt32? {
        let holder = #""token":"\#(SplitCluster.token(token))","user":"u\#(user)","device":"d""#
        try cluster.ask(#""register","activity":"match",\#(holder)\#(fields)"#)
        return if case .registered(let response) = node.lastResponse { response.instance } else { nil }
    }

    func addNotificationToken(user: Int) throws {
        let token = SplitCluster.token(user, "cc")
        try cluster.ask(#""register","kind":"ordinary","token":"\#(token)","user":"u\#(user)","device":"d""#)
    }

    /// A long wait begins with a leap, because a turn for each second would be slow.
    func wait(seconds: Int64) {
        let end = node.wallMilliseconds + seconds * 1_000
        if seconds > 100 { node.standStill(milliseconds: (seconds - 30) * 1_000) }
        while node.wallMilliseconds < end { node.turn(milliseconds: min(1_000, end - node.wallMilliseconds)) }
    }

    /// An entry for `timeline`, this many seconds from `origin`.
    func entry(_ seconds: Int64, from origin: Int64, _ fields: String...) -> String {
        "{" + ([#""at_ms":\#(origin + seconds * 1_000)"#] + fields).joined(separator: ",") + "}"
    }

    /// The pushes since the last call, such as `1 update 5 Goal`: the number of the token, the event or `notification`,
    /// the state and the title of the alert. It leaves out the repeats for locked phones.
    func pushes() -> [String] {
        defer { node.pushes = [] }
        return node.pushes.filter { !isRepeat($0.item, to: $0.destination) }.map { item, destination in
            let payload = item.payload
            let aps = (try? JSONValue(parsing: payload.span))?["aps"]
            let token = Int(String(decoding: destination.address.suffix(5), as: UTF8.self)).map(String.init)
            let words = [
                token ?? "channel", aps?["event"]?.string ?? "notification",
                aps?["content-state"]?["n"]?.integer.map(String.init),
                item.quiet ? nil : aps?["alert"]?["title"]?.string,
            ]
            return words.compactMap(\.self).filter { !$0.isEmpty }.joined(separator: " ")
        }
    }

    /// Whether the push, without an alert, repeats at priority 10 the state that the last one had at priority 5.
    private func isRepeat(_ item: PushItem, to destination: Destination) -> Bool {
        let payload = item.payload
        let aps = (try? JSONValue(parsing: payload.span))?["aps"]
        let state = aps?["event"]?.string == "update" ? aps?["content-state"]?["n"]?.integer : nil
        defer { statesAtPriority5[destination] = item.priority == 5 ? state : nil }
        let hasAlert = !item.quiet && aps?["alert"] != nil
        return item.priority == 10 && !hasAlert && state != nil && statesAtPriority5[destination] == state
    }
}
