import Delivery
import Wire

/// The fields that only stored rows have.
extension Coder {
    /// Milliseconds since 1970. They are clamped when read, so that arithmetic on them cannot overflow.
    mutating func time(_ milliseconds: inout Int64) {
        field(&milliseconds)
        if isReading { milliseconds = Moment.bounded(milliseconds: milliseconds) }
    }

    /// Why a token is in quarantine; 0 if it is not.
    mutating func fault(_ fault: inout TokenFault?) {
        var byte = fault?.rawValue ?? 0
        field(&byte)
        fault = TokenFault(rawValue: byte)
        require(byte == 0 || fault != nil)
    }

    /// Bytes behind their count, of which there are mostly none. Writing nil for those spares the work with an array.
    @inline(__always) mutating func bytes(orNil value: inout [UInt8]?, limit: Int) {
        if isReading || value != nil { value = coded(value ?? [], limit: limit) } else { write(0 as UInt16) }
    }

    /// Text whose invalid UTF-8 is repaired when read, rather than refused.
    mutating func lenientText(_ value: inout String, limit: Int) {
        guard isReading else { return text(&value, limit: limit) }
        value = String(decoding: readBytes(limit: limit), as: UTF8.self)
    }
}
