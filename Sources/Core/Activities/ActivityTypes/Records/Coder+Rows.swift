package import CarillonDelivery
package import CarillonPrimitives
import Wire

/// Encodes and decodes field types that occur in stored rows.
extension Coder {
    /// Encodes or decodes a time in milliseconds since 1970. It is clamped when read, so that arithmetic cannot
    /// overflow.
    package mutating func time(_ milliseconds: inout Int64) {
        field(&milliseconds)
        if isReading { milliseconds = Moment.bounded(milliseconds: milliseconds) }
    }

    /// Encodes or decodes a time.
    package mutating func time(_ value: inout WallTime) { time(&value.milliseconds) }

    /// Encodes or decodes one byte: a token's quarantine fault in the low four bits, and its APNs environment in the
    /// high four. In each half, 0 stands for nil.
    package mutating func fault(_ fault: inout TokenFault?, environment: inout Destination.Environment?) {
        var byte: UInt8 = fault?.rawValue ?? 0
        byte |= (environment?.rawValue ?? 0) << 4
        field(&byte)
        fault = TokenFault(rawValue: byte & 0xF)
        environment = Destination.Environment(rawValue: byte >> 4)
        require(byte & 0xF == 0 || fault != nil)
        require(byte >> 4 == 0 || environment != nil)
    }

    /// Encodes or decodes length-prefixed bytes that are usually empty. Nil is written as empty, which saves allocating
    /// an array. Reading never gives nil.
    @inline(__always) package mutating func bytes(orNil value: inout [UInt8]?, limit: Int) {
        if isReading || value != nil { value = coded(value ?? [], limit: limit) } else { write(0 as UInt16) }
    }

    /// Encodes or decodes text. Invalid UTF-8 is repaired when read, rather than refused.
    package mutating func lenientText(_ value: inout String, limit: Int) {
        guard isReading else { return text(&value, limit: limit) }
        value = String(decoding: readBytes(limit: limit), as: UTF8.self)
    }
}
