import Codes

extension SchemaTable {
    /// Whether `JSONDecoder` would decode `bytes` as this type. Warnings, such as for a date after 2040, do not count.
    func decodes(_ bytes: Span<UInt8>) -> Bool {
        var check = SchemaCheck(self)
        do throws(JSONFault) { try JSONScanner.scan(bytes, visitor: &check) } catch { return false }
        return !check.mismatches.contains(where: \.isError)
    }

    /// Checks the object at `range` of a valid JSON payload against this type, and returns the findings. Their paths
    /// begin with `root`, such as `aps.content-state`.
    func findings(in payload: Span<UInt8>, at range: Range<Int>, root: String, _ advice: SchemaCheck.Advice)
        -> [Finding]
    {
        let bytes = payload.extracting(range)
        var check = SchemaCheck(self)
        check.advice = advice
        do throws(JSONFault) { try JSONScanner.scan(bytes, visitor: &check) } catch { return [] }
        guard !check.mismatches.isEmpty else { return [] }
        var findings: [Finding] = []
        for mismatch in check.mismatches {
            let path = root + Self.path(mismatch.steps, bytes)
            if let missing = mismatch.missing {
                findings += self.missing(missing.node, missing.object, path, bytes, base: range.lowerBound)
            } else {
                findings.append(
                    Finding(
                        mismatch.code, mismatch.isError ? .error : .warning,
                        at: range.lowerBound + mismatch.offset, path: path, detail: mismatch.detail))
            }
        }
        return findings
    }

    private static func path(_ steps: [SchemaCheck.Step], _ bytes: Span<UInt8>) -> String {
        var path = ""
        for step in steps {
            switch step {
            case .name(let range): path += "." + JSONText.string(bytes, range).prefix(64)
            case .position(let position): path += "[\(position)]"
            }
        }
        return path
    }

    /// Returns a finding for each required property that the object lacks. A finding's offset is that of a similarly
    /// spelled key, or else that of the object.
    private func missing(
        _ node: Int, _ object: Range<Int>, _ path: String, _ bytes: Span<UInt8>, base: Int
    ) -> [Finding] {
        var present: [(name: String, offset: Int)] = []
        do throws(JSONFault) {
            let inner = bytes.extracting(object)
            try JSONScanner.forEachMember(inner) { member in
                present.append((JSONText.string(inner, member.name), member.name.lowerBound - 1))
            }
        } catch { return [] }
        let node = nodes[node]
        let required = members[node.first..<node.first + node.count].filter { !$0.isOptional }.map(name)
        let absent = required.filter { name in !present.contains { $0.name == name } }
        return absent.map { name in
            let twin = present.first { Lookalike.isLike($0.name, name) }
            let hint = twin.map { ", found \($0.name.prefix(64)) (keys must match exactly)" } ?? ""
            return Finding(
                .schemaMissingKey, .error, at: base + object.lowerBound + (twin?.offset ?? 0),
                path: "\(path).\(name)", detail: "the required key \(name) is missing\(hint)")
        }
    }
}

/// Matches names that differ only in case, `_` and `-`, as snake-case and camel-case spellings do.
enum Lookalike {
    static func isLike(_ left: String, _ right: String) -> Bool {
        left != right && letters(left) == letters(right)
    }

    private static func letters(_ text: String) -> [UInt8] {
        text.utf8.filter { $0 != UInt8(ascii: "_") && $0 != UInt8(ascii: "-") }.map {
            (0x41...0x5A).contains($0) ? $0 + 32 : $0
        }
    }
}
