internal import CarillonAPI
package import Codes
package import LiveActivity

/// A form of the Phones page, as a command for the simulator's control socket or an event of a sample card.
package struct PhoneForm: Sendable {
    package static let bytesMax: Int = 16_384
    package static let address: String = Frame.Place.phones.address

    /// Nil for an event of a sample card.
    package let command: JSONValue?
    private let phone: JSONValue
    private let action: String

    /// Parses a submitted form. Throws unless it contains `key`, the page's secret, which prevents cross-site request
    /// forgery: a browser adds the console's password to requests from other sites too.
    package init(_ body: [UInt8], key: String) throws(Fault) {
        let fields = HTTPTarget("/?" + String(decoding: body, as: UTF8.self))?.query ?? []
        func value(_ name: String) -> String { fields.last { $0.name == name }?.value ?? "" }
        let difference: UInt8 = zip(value("key").utf8, key.utf8).reduce(0) { $0 | ($1.0 ^ $1.1) }
        guard value("key").utf8.count == key.utf8.count, difference == 0 else {
            throw Fault(.notAllowed, "The form is not from this node's Phones page. Reload the page and try again")
        }
        let phone: JSONValue = Int64(value("phone")).map { .integer($0) } ?? .null
        self.phone = phone
        action = value("do")
        switch value("do") {
        case let event where SampleCard.events.contains(event): command = nil
        case "add":
            let topics: [String] = value("topics").split(separator: ",").map(Self.trimmed).filter { !$0.isEmpty }
            command = [
                "command": "add-phone", "app": .string(value("app")), "user": .string(Self.trimmed(value("user")[...])),
                "topics": .array(topics.map { .string($0) }),
                "platform": value("platform") == "android" ? "android" : "ios",
            ]
        case "online", "offline":
            command = ["command": "set-phone", "phone": phone, "online": .bool(value("do") == "online")]
        case "open", "remove": command = ["command": "use-phone", "phone": phone, "action": .string(action)]
        case "swipe":
            command = ["command": "use-phone", "phone": phone, "action": "swipe", "card": .string(value("card"))]
        default: throw Fault(.malformed, "The form has no known action")
        }
    }

    /// The request that publishes the form's sample event; nil if `phones` lacks its phone.
    package func sample(among phones: SimulatedPhones, now: Int64) -> Question? {
        guard let shown = phones.shown.first(where: { $0.number == phone.integer }) else { return nil }
        let card = SampleCard(apps: phones.apps, phone: shown, now: now)
        return card.request(action).map { Question(.sample($0)) }
    }

    private static func trimmed(_ text: Substring) -> String {
        String(text.drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed())
    }
}
