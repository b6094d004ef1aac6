package import CarillonDelivery
import CarillonPrimitives
import Wire

/// The fields that only stored rows have.
extension Coder {
    /// Milliseconds since 1970. They are clamped when read, so that arithmetic on them cannot overflow.
    package mutating func time(_ milliseconds: inout Int64) {
        field(&milliseconds)
        if isReading { milliseconds = Moment.bounded(milliseconds: milliseconds) }
    }

    /// Why a token is in quarantine, in the low four bits, and its environment above them. 0 stands for nil.
    package mutating func fault(_ fault: inout TokenFault?, environment: inout Destination.Environment?) {
        var byte: UInt8 = fault?.rawValue ?? 0
        byte |= (environment?.rawValue ?? 0) << 4
        field(&byte)
        fault = TokenFault(rawValue: byte & 0xF)
        environment = Destination.Environment(rawValue: byte >> 4)
        require(byte & 0xF == 0 || fault != nil)
        require(byte >> 4 == 0 || environment != nil)
    }

    /// Length-prefixed bytes that are usually empty. Passing nil for empty ones avoids the cost of an array.
    @inline(__always) package mutating func bytes(orNil value: inout [UInt8]?, limit: Int) {
        if isReading || value != nil { value = coded(value ?? [], limit: limit) } else { write(0 as UInt16) }
    }

    /// Text whose invalid UTF-8 is repaired when read, rather than refused.
    package mutating func lenientText(_ value: inout String, limit: Int) {
        guard isReading else { return text(&value, limit: limit) }
        value = String(decoding: readBytes(limit: limit), as: UTF8.self)
    }
}
