import Codes
import LiveActivity

/// A JSON object whose one list of fields serves for both reading and writing.
protocol LineCoded {
    init()
    mutating func code(_ coder: inout LineCoder)
}

/// Reads or writes the JSON fields of an export record. Writing omits empty and false values. Reading remembers only
/// the first error.
struct LineCoder {
    static let blankKey = Key(app: "app", kind: .activity, name: "name")!
    /// The range of valid times, in milliseconds since 1970: up to the end of the year 9999.
    static let times: ClosedRange<Int64> = 0...253_402_300_799_999
    private static let entriesMax: Int = 10_000

    private let isReading: Bool
    private var line: [UInt8] = []
    /// The line's fields that have not been read yet, in reverse order, so that the next one is cheap to remove.
    private var unread: [HeaderMember] = []
    private var fault: WireFault?
    private var writer: HeaderWriter?

    init(reading line: [UInt8]) throws(WireFault) {
        guard line.count <= JSONLines.lineBytesMax else {
            throw WireFault(.malformed, "The line exceeds the fixed limit of \(JSONLines.lineBytesMax) bytes")
        }
        guard let members = try? HeaderScanner.members(ofHeader: line) else {
            let found = JSONScanner.validate(line.span, limits: JSONLimits(bytesMax: line.count))
            let advice: String = SavedText(line).lookalike().map { "; it " + $0.advice } ?? ""
            throw WireFault(.malformed, found.map { "Invalid JSON: \($0.words)\(advice)" } ?? "Expected a JSON object")
        }
        self.init(line, members)
    }

    private init(_ line: [UInt8], _ members: [HeaderMember]) {
        isReading = true
        self.line = line
        unread = members.reversed()
    }

    private init() {
        isReading = false
        writer = HeaderWriter(capacity: 400)
    }

    static func write(_ fields: some LineCoded, as kind: TransferRecord.Kind? = nil) -> [UInt8] {
        var coder = LineCoder()
        var fields = fields
        if let kind { coder.writer?.string("type", kind.rawValue) }
        fields.code(&coder)
        coder.writer?.finish()
        return coder.writer?.bytes ?? []
    }

    /// Decodes the line as `Fields`. Throws for an invalid field, and also for an unknown one, so that neither a typo
    /// nor a newer release's data is dropped silently.
    mutating func read<Fields: LineCoded>() throws(WireFault) -> Fields {
        var fields = Fields()
        fields.code(&self)
        if let fault { throw fault }
        guard let extra = unread.last(where: { $0.kind != .null }) else { return fields }
        let name = String(decoding: line[extra.name].prefix(20), as: UTF8.self)
        throw WireFault(.badField, "Unknown field '\(name)'; correct it or upgrade Carillon", field: name)
    }

    mutating func require(_ holds: @autoclosure () -> Bool, _ name: StaticString, _ rule: @autoclosure () -> String) {
        if isReading, fault == nil, !holds() { fault = WireFault(.badField, "`\(name)` \(rule())", field: "\(name)") }
    }

    // MARK: Values

    /// Reads or writes a text field whose length in bytes must be in `sizes`. It is required unless `sizes` includes 0.
    mutating func text(_ name: StaticString, _ value: inout [UInt8], _ sizes: ClosedRange<Int> = 0...128) {
        if let member = removeMember(name, isRequired: sizes.lowerBound > 0) { value = string(member, name, sizes) }
        if !value.isEmpty { writer?.string(name, value) }
    }

    mutating func text(_ name: StaticString, _ value: inout String, _ sizes: ClosedRange<Int> = 0...128) {
        if let member = removeMember(name, isRequired: sizes.lowerBound > 0) {
            value = String(decoding: string(member, name, sizes), as: UTF8.self)
        }
        writer?.text(name, value)
    }

    mutating func integer<Number: FixedWidthInteger>(
        _ name: StaticString, _ value: inout Number, _ range: ClosedRange<Number>
    ) {
        if let member = removeMember(name, isRequired: true) { value = number(member, name, range) }
        writer?.integer(name, Int64(clamping: value))
    }

    mutating func optional(_ name: StaticString, _ value: inout Int64?, _ range: ClosedRange<Int64>) {
        if let member = removeMember(name) { value = number(member, name, range) }
        writer?.integer(name, value)
    }

    mutating func time(_ name: StaticString, _ value: inout Int64) { integer(name, &value, Self.times) }

    mutating func flag(_ name: StaticString, _ value: inout Bool) {
        writer?.flag(name, value)
        guard let member = removeMember(name) else { return }
        value = line[member.value].elementsEqual("true".utf8)
        let isValid: Bool = value || line[member.value].elementsEqual("false".utf8)
        require(isValid, name, "must be true or false")
    }

    /// Reads or writes an optional Boolean. Unlike `flag`, it writes `false` too, and omits only nil.
    mutating func optionalFlag(_ name: StaticString, _ value: inout Bool?) {
        if let value { writer?.json(name, String(value)) }
        guard position(of: name) != nil else { return }
        var present: Bool = false
        flag(name, &present)
        value = present
    }

    /// Reads or writes a token's stored address: an APNs token as `token`, or an FCM token as `fcm_token`. With
    /// `isOfCard`, an FCM address ends in a slash and a card ID, which is the field `fcm_card`.
    mutating func token(_ address: inout [UInt8], isOfCard: Bool) {
        var token: [UInt8] = FCMToken(address: address)?.bytes ?? []
        text("fcm_token", &token, 0...FCMToken.sizes.upperBound)
        guard !token.isEmpty else { return hexToken(&address) }
        var card: [UInt8] = Array(address.dropFirst(token.count + 2))
        if isOfCard { text("fcm_card", &card, 24...24) }
        guard isReading else { return }
        let valid: FCMToken? = FCMToken(bytes: token)
        require(valid != nil, "fcm_token", FCMToken.rule)
        require(!isOfCard || PushToken(card)?.digits == card, "fcm_card", "must have 24 hexadecimal digits")
        address = (valid?.address ?? []) + (isOfCard ? [UInt8(ascii: "/")] + card : [])
    }

    private mutating func hexToken(_ digits: inout [UInt8]) {
        text("token", &digits, 2...ProducerProtocol.tokenDigitsMax)
        guard isReading else { return }
        // Validate without branching, because branches on random hex digits would be mispredicted.
        var invalid = UInt8(digits.count & 1)
        for byte in digits {
            let isNoDigit: UInt8 = byte &- 0x30 > 9 ? 1 : 0
            let isNoLetter: UInt8 = (byte | 0x20) &- 0x61 > 5 ? 1 : 0
            invalid |= isNoDigit & isNoLetter
        }
        require(invalid == 0, "token", "must have an even number of hexadecimal digits")
        digits = digits.map { $0 | 0x20 }
    }

    mutating func storage(_ name: StaticString, _ value: inout StoragePolicy) {
        var word: String = value.word
        text(name, &word)
        require(StoragePolicy(word: word) != nil, name, "must be none or newest")
        value = StoragePolicy(word: word) ?? value
    }

    /// Reads or writes a key as the fields `app`, `activity` or `channel`, and optionally `partition`. A nil `kind`
    /// allows both an activity and a channel.
    mutating func key(_ key: inout Key, _ kind: Key.Kind?) {
        let kind: Key.Kind = kind ?? (position(of: "channel") == nil ? key.kind : .channel)
        let field: StaticString = kind == .channel ? "channel" : "activity"
        var app = key.app
        var name = key.name
        text("app", &app, 1...Key.appBytesMax)
        text(field, &name, 1...Key.nameBytesMax)
        var partition: Int64? = key.partitionShard.map { Int64($0) }
        if kind == .activity { optional("partition", &partition, 0...Int64(Shard.count - 1)) }
        guard isReading else { return }
        let read: Key? = Key(app: app, kind: kind, name: name)?.with(
            partitionShard: partition.map { UInt16(clamping: $0) })
        require(read != nil, field, "or `app` is not a valid name")
        key = read ?? key
    }

    // MARK: Arrays and objects

    mutating func texts(_ name: StaticString, _ values: inout [[UInt8]], _ sizes: ClosedRange<Int>) {
        for element in elements(name, atMost: Self.entriesMax) { values.append(string(element, name, sizes)) }
        writer?.strings(name, values.map { String(decoding: $0, as: UTF8.self) })
    }

    mutating func integers<Number: FixedWidthInteger>(
        _ name: StaticString, _ values: inout [Number], _ range: ClosedRange<Number>, atMost count: Int
    ) {
        for element in elements(name, atMost: count) { values.append(number(element, name, range)) }
        if !values.isEmpty { writer?.json(name, "[" + values.map { String($0) }.joined(separator: ",") + "]") }
    }

    mutating func object(_ name: StaticString, _ value: inout some LineCoded) {
        if let member = removeMember(name, isRequired: true) { value = nested(member, name) }
        writer?.json(name, String(decoding: Self.write(value), as: UTF8.self))
    }

    mutating func optional<Fields: LineCoded>(_ name: StaticString, _ value: inout Fields?) {
        if let member = removeMember(name) { value = nested(member, name) as Fields }
        if !isReading, var present = value { object(name, &present) }
    }

    mutating func objects(_ name: StaticString, _ values: inout [some LineCoded], atMost count: Int = entriesMax) {
        for element in elements(name, atMost: count) { values.append(nested(element, name)) }
        guard !isReading, !values.isEmpty else { return }
        let parts: [String] = values.map { String(decoding: Self.write($0), as: UTF8.self) }
        writer?.json(name, "[" + parts.joined(separator: ",") + "]")
    }

    // MARK: Reading

    private func position(of name: StaticString) -> Int? {
        let line: [UInt8] = line
        return unread.lastIndex {
            $0.kind != .null && JSONText.equals(line.span, $0.name, escaped: $0.nameEscaped, name)
        }
    }

    private mutating func removeMember(_ name: StaticString, isRequired: Bool = false) -> HeaderMember? {
        if let index = position(of: name) { return unread.remove(at: index) }
        require(!isRequired, name, "is required")
        return nil
    }

    private mutating func string(_ member: HeaderMember, _ name: StaticString, _ sizes: ClosedRange<Int>) -> [UInt8] {
        let line: [UInt8] = line
        let value = member.kind == .escapedString ? JSONText.bytes(line.span, member.value) : Array(line[member.value])
        require(member.kind.isString, name, "needs a string, not \(member.kind.words)")
        require(
            sizes.contains(value.count), name,
            "needs \(sizes.lowerBound) to \(sizes.upperBound) bytes, not \(value.count)")
        return value
    }

    private mutating func number<Number: FixedWidthInteger>(
        _ member: HeaderMember, _ name: StaticString, _ range: ClosedRange<Number>
    ) -> Number {
        if let value = Number.wholeNumber(String(decoding: line[member.value], as: UTF8.self)), range.contains(value) {
            return value
        }
        require(false, name, member.kind.integerRule(range))
        return range.lowerBound
    }

    private mutating func elements(_ name: StaticString, atMost count: Int) -> [HeaderMember] {
        guard let member = removeMember(name) else { return [] }
        let parts: [HeaderMember] = member.kind == .array ? HeaderScanner.parts(of: member.value, in: line) : []
        require(member.kind == .array && parts.count <= count, name, "must be an array of at most \(count) entries")
        return fault == nil ? parts : []
    }

    private mutating func nested<Fields: LineCoded>(_ member: HeaderMember, _ name: StaticString) -> Fields {
        require(member.kind == .object, name, "needs an object, not \(member.kind.words)")
        guard fault == nil else { return Fields() }
        var inner = LineCoder(line, HeaderScanner.parts(of: member.value, in: line))
        do { return try inner.read() } catch {
            fault = WireFault(error.code, "In `\(name)`: \(error.detail)", field: error.field)
            return Fields()
        }
    }
}
