internal import Loops

/// A validation rule for a text setting.
struct TextForm: Sendable {
    /// What the rule accepts, such as `a host name or address`. Error messages and the settings reference put this
    /// phrase after "is not" or "list of".
    let description: String
    let accepts: @Sendable (String) -> Bool

    /// Any text, including the empty one.
    static let any = TextForm(description: "text") { _ in true }

    /// A name that is safe to use in logs, metrics, file names and environment variables.
    static let name = TextForm(description: "a name of up to 32 characters (a-z, 0-9, -, _) starting with a letter") {
        isName($0)
    }

    static let nodeName = TextForm(description: "node names") { isNodeName($0) }

    /// Accepts what `TextForm.name` accepts, and the empty string.
    static let optionalName = TextForm(description: name.description + ", or empty") {
        $0.isEmpty || isName($0)
    }

    /// An entry of `cluster.seeds`: another node's control endpoint, optionally preceded by its name and `=`.
    static let seed = TextForm(description: "nodes as [NAME=]tcp://HOST:PORT") { text in
        guard let sign = text.firstIndex(of: "=") else { return Endpoint(text)?.isDestination == true }
        let address = Endpoint(String(text[text.index(after: sign)...]))
        return isNodeName(String(text[..<sign])) && address?.isDestination == true
    }

    static let advertisedAddress = TextForm(description: "addresses as LISTENER=[HOST:]PORT") {
        AdvertisedAddress($0) != nil
    }

    /// The name of an app, or `*` for all apps.
    static let appName = TextForm(description: "app names, or \"*\" for all") { $0 == "*" || isName($0) }

    /// A prefix of channel names, activity names or user IDs.
    static let prefix = TextForm(description: "prefixes; \"\" allows all") {
        $0.utf8.count <= 128 && $0.utf8.allSatisfy { $0 > 0x20 && $0 != 0x7F }
    }

    /// An entry of `attributes_types`, which maps events to a type of the app's schema.
    static let attributesType = TextForm(description: "types as NAME or PREFIX=NAME, or \"*\"") { text in
        if text == "*" { return true }
        guard let sign = text.lastIndex(of: "=") else { return isTypeName(text[...]) }
        return prefix.accepts(String(text[..<sign])) && isTypeName(text[text.index(after: sign)...])
    }

    /// The name of a property of the app's `ActivityAttributes` type, other than `carillon`, or the empty string.
    static let cardAttribute = TextForm(description: "a property name other than carillon, or empty") {
        $0.isEmpty || isTypeName($0[...]) && $0 != "carillon"
    }

    /// Whether `text` has 1 to 128 bytes, each a letter, a digit, `_` or non-ASCII, roughly as in a Swift identifier.
    private static func isTypeName(_ text: Substring) -> Bool {
        (1...128).contains(text.utf8.count)
            && text.utf8.allSatisfy { isAlphanumeric($0) || $0 == UInt8(ascii: "_") || $0 >= 0x80 }
    }

    static let host = TextForm(description: "a host name or address without a port") { Endpoint.isHost($0) }

    /// A host name or address, or the empty string.
    static let optionalHost = TextForm(description: "a host name or address without a port, or empty") {
        $0.isEmpty || Endpoint.isHost($0)
    }

    /// An address to listen on, as `tcp://HOST:PORT`.
    static let endpoint = TextForm(description: "an endpoint like tcp://127.0.0.1:7701") { Endpoint($0) != nil }

    /// An address to listen on, as `tcp://HOST:PORT`, or the empty string.
    static let optionalEndpoint = TextForm(description: "an endpoint like tcp://127.0.0.1:7711, or empty") {
        $0.isEmpty || Endpoint($0) != nil
    }

    static let bundleID = TextForm(description: "a bundle ID like com.example.cricket") { text in
        (1...155).contains(text.utf8.count) && text.utf8.contains(UInt8(ascii: "."))
            && text.utf8.allSatisfy { isAlphanumeric($0) || $0 == UInt8(ascii: ".") || $0 == UInt8(ascii: "-") }
    }

    /// The form of Apple's team IDs and key IDs.
    static let tenCharacters = TextForm(description: "ten capital letters and digits") { text in
        text.utf8.count == 10
            && text.utf8.allSatisfy { isAlphanumeric($0) && !(UInt8(ascii: "a")...UInt8(ascii: "z")).contains($0) }
    }

    static let optionalTenCharacters = TextForm(description: "ten capital letters and digits, or empty") {
        $0.isEmpty || tenCharacters.accepts($0)
    }

    /// Whether `text` is a valid node name. It may have 63 bytes instead of the usual 32, because a node that is
    /// configured by `[this_node]` can be named after its Kubernetes pod.
    static func isNodeName(_ text: String) -> Bool { isName(text, bytesMax: 63) }

    static func isName(_ text: String, bytesMax: Int = 32) -> Bool {
        guard let first = text.utf8.first, (1...bytesMax).contains(text.utf8.count) else { return false }
        let letters = UInt8(ascii: "a")...UInt8(ascii: "z")
        return letters.contains(first)
            && text.utf8.allSatisfy {
                letters.contains($0) || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0)
                    || $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: "_")
            }
    }

    private static func isAlphanumeric(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"): true
        case UInt8(ascii: "0")...UInt8(ascii: "9"): true
        default: false
        }
    }
}
