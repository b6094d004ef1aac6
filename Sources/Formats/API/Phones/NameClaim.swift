/// The names that one claim of a phone's JWT permits: its `activities` or its `topics`.
///
/// An entry is a prefix only if it is empty or ends in `/`, `.`, `:` or `*`. Any other covers that name and those below
/// it, so that `taxi/anna` does not permit `taxi/annabel`.
struct NameClaim {
    private static let separators: [UInt8] = Array("/.:".utf8)

    /// The claim's name in the JWT.
    let claim: String
    /// Every name that begins with one of these is permitted.
    private(set) var prefixes: [String] = []
    /// The entries that are no prefixes. `prefixes` has each of them with a `/` after it.
    private(set) var names: [String] = []

    init(_ claim: String, entries: [String]) {
        self.claim = claim
        for entry in entries {
            if entry.utf8.last == UInt8(ascii: "*") {
                prefixes.append(String(decoding: entry.utf8.dropLast(), as: UTF8.self))
            } else if entry.utf8.last.map(Self.separators.contains) ?? true {
                prefixes.append(entry)
            } else {
                names.append(entry)
                prefixes.append(entry + "/")
            }
        }
    }

    func covers(_ name: [UInt8]) -> Bool {
        covers(allBeginningWith: name) || names.contains { name.elementsEqual($0.utf8) }
    }

    func covers(allBeginningWith prefix: [UInt8]) -> Bool { prefixes.contains { prefix.starts(with: $0.utf8) } }

    /// Explains why a name or prefix is not permitted. If an entry may have been meant as a prefix, it says how to
    /// write one.
    func reason(toRefuse name: some Collection<UInt8>) -> String {
        let text = String(decoding: name, as: UTF8.self)
        let refusal: String = "No entry in the claim `\(claim)` matches '\(text)'"
        guard let entry = names.first(where: { name.starts(with: $0.utf8) }) else { return refusal }
        return "\(refusal). '\(entry)' covers only that name and those below '\(entry)/'. "
            + "Add the name, or sign '\(entry)*' if this phone may use every name that begins with it"
    }
}
