@testable import CarillonStorage

/// The batches in which the store keeps its changes. The decoder `rows` covers what their values mean.
extension Decoder {
    static let batch = Decoder("batch") { bytes in
        if let read = wholeWrites(in: bytes), encoded(writes: read) != bytes { return "other bytes when written again" }
        // A fuzzer rarely guesses a checksum, so the input also serves as keys and values of a good batch.
        let writes = Parts.split(bytes, at: Parts.betweenMessages, most: 16).map { part -> RawWrite in
            let sides = Parts.split(part.dropFirst(), at: Parts.betweenFrames, most: 2)
            return RawWrite(kind: part.first ?? 0, key: sides[0], value: sides.count == 2 ? sides[1] : nil)
        }
        var good = encoded(writes: writes)
        guard wholeWrites(in: good) == writes else { return "other changes when read again" }
        let place = bytes.reduce(0) { $0 + Int($1) } % good.count
        if let read = wholeWrites(in: Array(good[..<place])), !writes.starts(with: read) {
            return "a batch that was cut short has other changes"
        }
        good[place] ^= 0x10
        return wholeWrites(in: good) == nil ? nil : "a changed bit was not noticed"
    }

    private static func encoded(writes: [RawWrite]) -> [UInt8] {
        var bytes: [UInt8] = []
        for write in writes { Entry.append(write, to: &bytes) }
        return bytes
    }

    /// The changes of a batch; nil when any of them is spoilt.
    private static func wholeWrites(in bytes: [UInt8]) -> [RawWrite]? {
        bytes.withUnsafeBytes { (buffer: UnsafeRawBufferPointer) -> [RawWrite]? in
            guard let entries = Entry.all(in: buffer), entries.allSatisfy({ $0.isWhole }) else { return nil }
            return entries.map { entry in
                RawWrite(kind: entry.kind, key: [UInt8](entry.key), value: entry.value.map { [UInt8]($0) })
            }
        }
    }
}
