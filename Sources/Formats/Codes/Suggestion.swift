/// Finds what a person may have meant when a name is unknown.
public enum Suggestion {
    /// Returns the candidate closest to `word` if it is close enough, and the first one in a tie.
    ///
    /// Close enough means at most one edit per three letters, or that `word` is a prefix of it (`--out` for
    /// `--output`).
    public static func nearest(to word: String, among candidates: some Sequence<String>) -> String? {
        let typed = Array(word.lowercased().utf8)
        guard !typed.isEmpty, typed.count <= 64 else { return nil }
        var best: (name: String, slips: Int)?
        for candidate in candidates {
            let name = Array(candidate.lowercased().utf8)
            let allowed = max(1, max(typed.count, name.count) / 3)
            // One request can have thousands of wrong names, so skip hopeless candidates without computing a distance.
            guard typed.count - name.count <= allowed else { continue }
            let slips = typed.count >= 3 && name.starts(with: typed) ? 1 : distance(typed, name)
            guard slips <= allowed, slips < best?.slips ?? .max else { continue }
            best = (candidate, slips)
        }
        return best?.name
    }

    /// Returns `; did you mean 'x'?` with the nearest candidate, to append to a message. Empty if none is close enough.
    public static func phrase(for word: String, among candidates: some Sequence<String>) -> String {
        nearest(to: word, among: candidates).map { "; did you mean '\($0)'?" } ?? ""
    }

    /// The edit distance between two words, counting insertions, deletions, replacements and swaps of adjacent bytes.
    static func distance(_ left: [UInt8], _ right: [UInt8]) -> Int {
        var beforeLast = [Int](repeating: 0, count: right.count + 1)
        var last = Array(0...right.count)
        var current = beforeLast
        for (row, byte) in left.enumerated() {
            current[0] = row + 1
            for (column, other) in right.enumerated() {
                var cost = min(last[column + 1] + 1, current[column] + 1, last[column] + (byte == other ? 0 : 1))
                let swapped = row > 0 && column > 0 && byte == right[column - 1] && left[row - 1] == other
                if swapped { cost = min(cost, beforeLast[column - 1] + 1) }
                current[column + 1] = cost
            }
            swap(&beforeLast, &last)
            swap(&last, &current)
        }
        return last[right.count]
    }
}
