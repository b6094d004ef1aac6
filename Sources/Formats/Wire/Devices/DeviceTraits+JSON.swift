package import LiveActivity

/// Reads and writes all fields in requests, listings and exports.
extension DeviceTraits {
    // MARK: Requests

    func write(to json: inout HeaderWriter) {
        for field in Self.fields {
            switch self[field] {
            case .text(let bytes): json.string(field.name, bytes)
            case .flag(let bool): json.json(field.name, String(bool))
            case nil: break
            }
        }
    }

    /// Stores `given` and returns true if it is a trait, such as `os_version`. Returns false for any other field.
    mutating func read(_ given: LineField) throws(WireFault) -> Bool {
        guard let field = Self.fields.first(where: { $0.name ~= given }) else { return false }
        switch field.kind {
        case .text(.version, let bytesMax): self[field] = .text(try Self.version(given, bytesMax: bytesMax))
        case .text(.languageTag, let bytesMax): self[field] = .text(try Self.languageTag(given, bytesMax: bytesMax))
        case .flag: self[field] = .flag(try given.flag())
        }
        return true
    }

    private static func version(_ field: LineField, bytesMax: Int) throws(WireFault) -> [UInt8] {
        let text = try field.text(0...decoratedBytesMax, allowsDecimal: true)
        if text.isEmpty { return text }
        guard let number = versionNumber(in: text), number.count <= bytesMax else {
            let shown = String(decoding: text.prefix(bytesMax), as: UTF8.self)
            throw field.fault("is '\(shown)', but must be like 18, 18.2 or 18.2.1")
        }
        return number
    }

    /// Sets `osVersion` from the text after `Android`, such as `15`. For a preview's code name it sets nil, so that the
    /// device's stored version stays unchanged.
    mutating func read(androidVersion text: [UInt8]) {
        guard case .text(_, let bytesMax) = Field.osVersion.kind else { return }
        osVersion = Self.versionNumber(in: text).flatMap { $0.count <= bytesMax ? $0 : nil }
    }

    static let decoratedBytesMax: Int = 256
    private static let versionWords: Set<Substring> = ["ios", "ipados", "iphone", "os", "version", "v"]

    /// Extracts the dotted version number from text such as `iOS 18.2`, `Version 18.2 (Build 22C152)`, `18_2` or
    /// `18,2`. Nil for another system's version, a build such as `22C152` or a model such as `iPhone16,2`.
    private static func versionNumber(in text: [UInt8]) -> [UInt8]? {
        func isDigit(_ byte: UInt8) -> Bool { (0x30...0x39).contains(byte) }
        guard let start = text.firstIndex(where: isDigit) else { return nil }
        if start > 0 {
            let words = String(decoding: text[..<start], as: UTF8.self).lowercased().split { !$0.isLetter }
            guard words.allSatisfy(versionWords.contains), words.last != "iphone" else { return nil }
        }
        let number = text[start...].prefix { isDigit($0) || "._,".utf8.contains($0) }
        let major: Int = number.prefix(while: isDigit).count
        guard major <= 2, number.count > major || text[number.endIndex...].first ?? 0x20 == 0x20 else { return nil }
        return number.map { isDigit($0) ? $0 : UInt8(ascii: ".") }
    }

    private static func languageTag(_ field: LineField, bytesMax: Int) throws(WireFault) -> [UInt8] {
        var text = try field.text(0...decoratedBytesMax)
        // Options, an encoding or more languages may follow: en_US@rg=dezzzz, en_US.UTF-8 and de-DE,de;q=0.9.
        if let end = text.firstIndex(where: "@.,;".utf8.contains) { text.removeSubrange(end...) }
        guard text.count <= bytesMax else { throw field.fault("needs 0 to \(bytesMax) bytes, not \(text.count)") }
        for byte in text where !(0x61...0x7A).contains(byte | 0x20) && !"-_0123456789".utf8.contains(byte) {
            throw field.fault("must be a language tag such as de or pt-BR")
        }
        return text
    }

    // MARK: Listings

    init(listed entry: JSONValue) {
        self.init()
        for field in Self.fields {
            switch entry[field.name.description] {
            case .string(let text) where !text.isEmpty: self[field] = .text(Array(text.utf8))
            case .bool(let bool): self[field] = .flag(bool)
            default: break
            }
        }
    }

    /// Returns the JSON fields of a device in a listing: the text traits, then the given `lists`, then the Boolean
    /// traits. An unset text is written as empty, and an unset Boolean as null.
    package func listed(around lists: [JSONValue.Member]) -> [JSONValue.Member] {
        var texts: [JSONValue.Member] = []
        var flags: [JSONValue.Member] = []
        for field in Self.fields {
            let name: String = field.name.description
            switch field.kind {
            case .text: texts.append(JSONValue.Member(name, .string(self[field]?.string ?? "")))
            case .flag: flags.append(JSONValue.Member(name, self[field]?.bool.map(JSONValue.bool) ?? JSONValue.null))
            }
        }
        return texts + lists + flags
    }

    // MARK: Exports

    mutating func code(_ coder: inout LineCoder) {
        for field in Self.fields {
            switch field.kind {
            case .text:
                var bytes: [UInt8] = self[field]?.bytes ?? []
                coder.text(field.name, &bytes)
                self[field] = bytes.isEmpty ? nil : .text(bytes)
            case .flag:
                var bool: Bool? = self[field]?.bool
                coder.optionalFlag(field.name, &bool)
                self[field] = bool.map(Value.flag)
            }
        }
    }
}
