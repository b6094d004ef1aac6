internal import CarillonAPI
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// A JSON array of timeline entries in the form of the HTTP API, in which `in_s` may stand for `at_ms`.
struct TimelineFile {
    let name: String
    let entries: [TimelineEntry]
    private let text: [UInt8]
    /// Where each entry's payload begins in `text`.
    private let payloadOffsets: [Int]

    init(path: String, nowMilliseconds: Int64) throws(Fault) {
        try self.init(try Self.read(path), name: Self.name(of: path), nowMilliseconds: nowMilliseconds)
    }

    init(_ saved: [UInt8], name: String, nowMilliseconds: Int64) throws(Fault) {
        let text: [UInt8] = SavedText(saved).bytes
        let limits = JSONLimits(bytesMax: text.count)
        let elements: [ArraySlice<UInt8>] = try Self.elements(in: text, name: name, contentField: "payload")
        self.name = name
        self.text = text
        payloadOffsets = elements.map { element in
            let entry: [UInt8] = Array(element)
            var offset: Int = element.startIndex
            try? JSONScanner.forEachMember(entry.span, limits: limits) {
                if $0.isNamed("payload", in: entry.span) { offset += $0.value.lowerBound }
            }
            return offset
        }
        do throws(Fault) {
            var timed: [[UInt8]] = []
            for element in elements { timed.append(try Self.resolve(Array(element), timed.count, nowMilliseconds)) }
            entries = try EventBody.timeline(of: timed)
            if let fault = TimelineEntry.orderFault(in: entries, notBefore: nil, now: nowMilliseconds) { throw fault }
        } catch {
            throw Fault(error.code, "\(error.place): \(error.detail)", at: name)
        }
    }

    /// Where a byte of an entry's payload is in the file.
    func location(of offset: Int, inEntry index: Int) -> JSONLocation {
        JSONLocation(of: payloadOffsets[index] + offset, in: text.span)
    }

    /// The entries of a file for `carillon put`, which have `state` and `alert` instead of a payload, as a JSON array.
    static func putEntries(path: String, nowMilliseconds: Int64) throws(Fault) -> [UInt8] {
        let text: [UInt8] = SavedText(try read(path)).bytes
        let name: String = name(of: path)
        var array = JSONWriter()
        array.beginArray()
        for (index, element) in try elements(in: text, name: name, contentField: "state").enumerated() {
            do throws(Fault) {
                guard RawObject(Array(element))?["payload"] == nil else {
                    let detail: String = "is for `carillon publish`; give `state`, `alert` and `end` instead"
                    throw Fault(.badField, detail, at: TimelineEntry.path(index, "payload"))
                }
                array.raw(try resolve(Array(element), index, nowMilliseconds))
            } catch {
                throw Fault(error.code, "\(error.place): \(error.detail)", at: name)
            }
        }
        array.endArray()
        return array.bytes
    }

    private static func read(_ path: String) throws(Fault) -> [UInt8] {
        try CommandFiles.read(path, bytesMax: 1_048_576).get()
    }

    private static func name(of path: String) -> String { path == "-" ? "standard input" : path }

    private static func elements(
        in text: [UInt8], name: String, contentField: String
    ) throws(Fault) -> [ArraySlice<UInt8>] {
        if let fault = JSONScanner.validate(text.span, limits: JSONLimits(bytesMax: text.count)) {
            let place: String = "\(name):\(JSONLocation(of: fault.offset, in: text.span))"
            throw Fault(fault.code, fault.explanation(in: text.span), at: place)
        }
        guard text.first(where: { $0 > UInt8(ascii: " ") }) == UInt8(ascii: "["),
            let elements = try? BatchBody.events(in: text)
        else {
            throw Fault(.badField, #"expected an array of entries: [{"in_s":600,"\#(contentField)":{…}}]"#, at: name)
        }
        return elements
    }

    /// Replaces `in_s` with `at_ms`.
    private static func resolve(_ entry: [UInt8], _ index: Int, _ now: Int64) throws(Fault) -> [UInt8] {
        guard var fields = RawObject(entry, limits: JSONLimits(bytesMax: entry.count)), let delay = fields["in_s"]
        else { return entry }
        let place: String = TimelineEntry.path(index, "in_s")
        guard fields["at_ms"] == nil else { throw Fault(.badField, "cannot be combined with at_ms", at: place) }
        guard let seconds = UInt32.wholeNumber(String(decoding: delay, as: UTF8.self)) else {
            throw Fault(.badField, "must be a whole number of seconds, without quotes or a fraction", at: place)
        }
        fields["in_s"] = nil
        fields["at_ms"] = Array(String(now + Int64(seconds) * 1000).utf8)
        return fields.bytes
    }
}
