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

    /// Reads one field of a line. Returns false if it is not a trait.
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
        let text = try field.text(0...bytesMax, allowsDecimal: true)
        let major = text.firstIndex(of: 0x2E) ?? text.count
        guard text.isEmpty || (1...2).contains(major), text.allSatisfy({ $0 == 0x2E || (0x30...0x39).contains($0) })
        else { throw field.fault("is '\(String(decoding: text, as: UTF8.self))', but must be like 18, 18.2 or 18.2.1") }
        return text
    }

    private static func languageTag(_ field: LineField, bytesMax: Int) throws(WireFault) -> [UInt8] {
        var text = try field.text(0...bytesMax)
        // Locale identifiers can end in options, as in en_US@rg=dezzzz.
        if let options = text.firstIndex(of: UInt8(ascii: "@")) { text.removeSubrange(options...) }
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

    /// The fields of a listed device: its texts, then `lists`, then its flags. An unknown text is empty, and an
    /// unknown flag is null.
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
