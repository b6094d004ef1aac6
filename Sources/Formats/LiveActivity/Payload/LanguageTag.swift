/// A language tag or locale identifier, parsed for choosing a translation.
package struct LanguageTag: Sendable {
    private static let aliases: [String: String] = [
        "no": "nb", "iw": "he", "in": "id", "ji": "yi", "tl": "fil", "mo": "ro", "cmn": "zh",
    ]
    /// The usual script of languages that have several, and the regions that use another.
    private static let scripts: [String: String] = [
        "zh": "hans", "zh-tw": "hant", "zh-hk": "hant", "zh-mo": "hant", "yue": "hant", "yue-cn": "hans",
        "sr": "cyrl", "sr-me": "latn", "pa": "guru", "pa-pk": "arab", "uz": "latn", "uz-af": "arab",
        "az": "latn", "bs": "latn", "ms": "latn", "kk": "cyrl", "mn": "cyrl", "hi": "deva",
    ]

    private let subtags: [String]
    private let language: String
    private let script: String?
    private let region: String?
    private let namesScript: Bool
    private let hasVariant: Bool

    package init(_ bytes: [UInt8]) {
        subtags = bytes.map(Self.folded).split(separator: UInt8(ascii: "-")).map { String(decoding: $0, as: UTF8.self) }
        var rest: ArraySlice<String> = subtags[...]
        let language: String = rest.popFirst().map { Self.aliases[$0] ?? $0 } ?? ""
        let named: String? = rest.first?.utf8.count == 4 ? rest.popFirst() : nil
        let region: String? = (2...3).contains(rest.first?.utf8.count ?? 0) ? rest.popFirst() : nil
        script = named ?? Self.scripts[language].map { Self.scripts["\(language)-\(region ?? "")"] ?? $0 }
        self.language = language
        self.region = region
        namesScript = named != nil
        hasVariant = !rest.isEmpty
    }

    /// Returns the index in `offers` of the best translation for a device with this tag, or the first of equally good
    /// ones. Nil if none suits its language and script.
    package func bestMatch(among offers: [LanguageTag]) -> Int? {
        var best: (index: Int, rank: (Int, Int, Int))?
        for index in offers.indices where offers[index].language == language && !language.isEmpty {
            if let rank = rank(of: offers[index]), rank > best?.rank ?? (-1, 0, 0) { best = (index, rank) }
        }
        return best?.index
    }

    /// Scores how well `offer`, the tag of a translation, suits this tag; higher is better. Scores compare by closeness
    /// of region, then by whether the offer names its script, then by the number of literally matching subtags. Nil if
    /// the offer is unusable because it is in another script.
    private func rank(of offer: LanguageTag) -> (Int, Int, Int)? {
        let literal: Int = subtags.starts(with: offer.subtags) ? offer.subtags.count : 0
        // An offer in another script is a last resort, and only if it is a prefix of this tag, as `zh` is of `zh-Hant`.
        if let script, let other = offer.script, script != other { return literal > 0 ? (0, 0, 0) : nil }
        let closeness: Int = offer.hasVariant && literal == 0 ? 1 : closeness(to: offer.region)
        return (closeness, offer.namesScript && script != nil ? 1 : 0, literal)
    }

    private func closeness(to other: String?) -> Int {
        if other == region { return 5 }
        // 419 is Latin America.
        if other == "419", region != nil, region != "es" { return 4 }
        return other == nil ? 3 : 2
    }

    /// Normalizes one byte of a language tag: lowercases letters, and turns the `_` of locale identifiers into `-`.
    static func folded(_ byte: UInt8) -> UInt8 {
        if byte == UInt8(ascii: "_") { return UInt8(ascii: "-") }
        return byte >= UInt8(ascii: "A") && byte <= UInt8(ascii: "Z") ? byte | 0x20 : byte
    }
}
