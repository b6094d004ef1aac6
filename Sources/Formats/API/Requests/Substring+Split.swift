extension Substring {
    /// Splits at an ASCII character. It compares bytes, which is many times faster than finding each `Character`.
    func split(at separator: Unicode.Scalar, maxSplits: Int = .max, keepsEmpty: Bool = false) -> [Substring] {
        let byte: UInt8 = UInt8(ascii: separator)
        return utf8.split(maxSplits: maxSplits, omittingEmptySubsequences: !keepsEmpty) { $0 == byte }
            .map { Substring($0) }
    }
}
