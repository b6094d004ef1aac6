internal import CLinux

/// Reads the `Date` header: IMF-fixdate of RFC 9110 5.6.7, the only form that servers may send.
enum HTTPDate {
    /// `Sun, 06 Nov 1994 08:49:37 GMT` as seconds since 1970; nil for anything else.
    static func seconds(_ text: some Collection<UInt8>) -> Int64? {
        var parts = tm()
        let isRead: Bool = String(decoding: text, as: UTF8.self).withCString { start in
            strptime(start, "%a, %d %b %Y %T GMT", &parts)?.pointee == 0
        }
        // strptime also takes fewer digits.
        return isRead && text.count == 29 ? Int64(timegm(&parts)) : nil
    }
}
