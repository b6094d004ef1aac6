internal import CNGHTTP2

/// nghttp2's frame type constants, converted to the `UInt8` that frame headers use.
package enum FrameType {
    package static let data = UInt8(NGHTTP2_DATA.rawValue)
    package static let headers = UInt8(NGHTTP2_HEADERS.rawValue)
    static let settings = UInt8(NGHTTP2_SETTINGS.rawValue)
    static let ping = UInt8(NGHTTP2_PING.rawValue)
    package static let goAway = UInt8(NGHTTP2_GOAWAY.rawValue)
}

package enum FrameFlag {
    package static let none = UInt8(NGHTTP2_FLAG_NONE.rawValue)
    package static let endStream = UInt8(NGHTTP2_FLAG_END_STREAM.rawValue)
    static let acknowledgment = UInt8(NGHTTP2_FLAG_ACK.rawValue)
}

enum FieldFlag {
    static let noCopy = UInt8(NGHTTP2_NV_FLAG_NO_COPY_NAME.rawValue | NGHTTP2_NV_FLAG_NO_COPY_VALUE.rawValue)
    static let neverIndex = UInt8(NGHTTP2_NV_FLAG_NO_INDEX.rawValue)
}

package func nghttp2Text(_ code: Int) -> String { String(cString: nghttp2_strerror(Int32(truncatingIfNeeded: code))) }

/// Parses the value of a `:status` field. Returns nil unless it is exactly three digits.
func parseStatus(_ text: UnsafeBufferPointer<UInt8>) -> Int32? {
    guard text.count == 3 else { return nil }
    var value: Int32 = 0
    for byte in text {
        guard byte >= 48, byte <= 57 else { return nil }
        value = value * 10 + Int32(byte - 48)
    }
    return value
}

func field(_ name: UnsafeBufferPointer<UInt8>, _ value: UnsafeBufferPointer<UInt8>) -> nghttp2_nv {
    nghttp2_nv(
        name: UnsafeMutablePointer(mutating: name.baseAddress),
        value: UnsafeMutablePointer(mutating: value.baseAddress),
        namelen: name.count, valuelen: value.count, flags: 0)
}
