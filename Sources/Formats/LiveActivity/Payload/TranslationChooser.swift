/// Chooses translations for many devices, and parses each distinct language only once.
package struct TranslationChooser {
    private let offers: [LanguageTag]
    private(set) var choices: [[UInt8]: Int?] = [:]

    package init(languages: [[UInt8]]) { offers = languages.map(LanguageTag.init) }

    /// Returns the index in `languages` of the best translation for a device's language. Nil if none fits, so that the
    /// device gets the default alert.
    package mutating func index(for language: [UInt8]) -> Int? {
        if offers.isEmpty { return nil }
        if let known = choices[language] { return known }
        let choice: Int? = LanguageTag(language).bestMatch(among: offers)
        choices[language] = .some(choice)
        return choice
    }
}
