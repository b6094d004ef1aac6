internal import CarillonAPI
package import Codes
package import LiveActivity

/// A form of the Phones page, as a command for the simulator's control socket.
package struct PhoneForm: Sendable {
    package static let bytesMax: Int = 16_384
    package static let address: String = Frame.Place.phones.address

    package let command: JSONValue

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
        switch value("do") {
        case "add":
            let topics: [String] = value("topics").split(separator: ",").map(Self.trimmed).filter { !$0.isEmpty }
            command = [
                "command": "add-phone", "app": .string(value("app")), "user": .string(Self.trimmed(value("user")[...])),
                "topics": .array(topics.map { .string($0) }),
                "platform": value("platform") == "android" ? "android" : "ios",
            ]
        case "online", "offline":
            command = ["command": "set-phone", "phone": phone, "online": .bool(value("do") == "online")]
        case "open": command = ["command": "use-phone", "phone": phone, "action": "open"]
        case "swipe":
            command = ["command": "use-phone", "phone": phone, "action": "swipe", "card": .string(value("card"))]
        default: throw Fault(.malformed, "The form has no known action")
        }
    }

    private static func trimmed(_ text: Substring) -> String {
        String(text.drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed())
    }
}
