public import LiveActivity

extension StoragePolicy {
    /// The spelling in the `storage` field of the producer protocol, which the command line uses too.
    public var word: String {
        switch self {
        case .none: "none"
        case .mostRecent: "newest"
        }
    }

    /// Reads the spelling of the `storage` field; case-sensitive.
    public init?(word: String) {
        guard let policy = Self.allCases.first(where: { $0.word == word }) else { return nil }
        self = policy
    }
}
