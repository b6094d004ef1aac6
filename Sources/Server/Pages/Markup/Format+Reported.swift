/// Counts that a node may not have reported.
extension Format {
    static func count(reported value: Int64?) -> String { value.map { count($0) } ?? "unknown" }

    static func count(reported value: Int64?, _ noun: String) -> String {
        value.map { count($0, noun) } ?? "an unknown number of \(noun)s"
    }
}
