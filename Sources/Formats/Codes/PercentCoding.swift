/// The `%2F` escapes of URLs (RFC 3986, section 2.1).
package enum PercentCoding {
    /// Escapes, in upper case, every byte but those that are `plain`, which must be ASCII.
    package static func encode(_ bytes: [UInt8], keeping plain: (UInt8) -> Bool = isUnreserved) -> String {
        var text: String = ""
        for byte in bytes {
            if plain(byte) {
                text.unicodeScalars.append(Unicode.Scalar(byte))
            } else {
                text += "%" + Hex.encode([byte]).uppercased()
            }
        }
        return text
    }

    /// Nil if a percent sign is not followed by two hexadecimal digits.
    package static func decode(_ text: [UInt8], plusIsSpace: Bool = false) -> [UInt8]? {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(text.count)
        var rest: IndexingIterator<[UInt8]> = text.makeIterator()
        while let byte = rest.next() {
            switch byte {
            case UInt8(ascii: "%"):
                guard let high = rest.next().flatMap(Hex.value), let low = rest.next().flatMap(Hex.value) else {
                    return nil
                }
                bytes.append(high << 4 | low)
            case UInt8(ascii: "+") where plusIsSpace: bytes.append(UInt8(ascii: " "))
            default: bytes.append(byte)
            }
        }
        return bytes
    }

    /// Whether `byte` needs no escape in any part of a URL.
    package static func isUnreserved(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"): true
        case UInt8(ascii: "0")...UInt8(ascii: "9"): true
        default: "-._~".utf8.contains(byte)
        }
    }
}
