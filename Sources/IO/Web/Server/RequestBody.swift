internal import CZlib
internal import CarillonAPI
internal import Codes
internal import Wire

/// Decompresses a request body, and turns text into plain UTF-8.
enum RequestBody {
    /// The `Content-Encoding` values that are refused. Unknown values are ignored, because some clients put a charset
    /// there.
    private static let unsupported: Set<String> = ["br", "compress", "lz4", "snappy", "zstd"]
    private static let supported: Set<String> = ["gzip", "x-gzip", "deflate"]

    /// Returns the request's body, decompressed to at most `bytesMax` bytes and, if `isText`, converted to plain UTF-8.
    static func decode(
        _ request: HTTPRequest, bytesMax: Int, isText: Bool = true, contentType: @autoclosure () -> String? = nil
    ) throws(Fault) -> [UInt8] {
        let bytes: [UInt8] = try decompress(request, bytesMax: bytesMax)
        // Nearly every body begins in ASCII, and is spared the look at its header.
        guard isText, bytes.prefix(2).contains(where: { $0 == 0 || $0 >= 0x80 }) else { return bytes }
        let isDeclared: Bool = (contentType() ?? "").lowercased().filter { $0 != "\"" }.contains("charset=utf-16")
        guard isDeclared || !TextDecoder.lacksMark(bytes) else {
            let remedy: String = "send UTF-8, or add charset=utf-16 to Content-Type"
            throw Fault(.malformed, "The body is UTF-16 without a byte order mark; \(remedy)")
        }
        return TextDecoder.utf8(bytes, isDeclared: isDeclared)
    }

    /// Decompresses to at most `bytesMax`. A gzip body is recognized without `Content-Encoding` too.
    private static func decompress(_ request: HTTPRequest, bytesMax: Int) throws(Fault) -> [UInt8] {
        guard !request.body.isEmpty else { return [] }
        let encoding = request.header["content-encoding"]?.lowercased() ?? ""
        let isGzip: Bool = request.body.starts(with: [0x1F, 0x8B])
        guard isGzip || !encoding.isEmpty else { return request.body }
        guard !unsupported.contains(encoding) else {
            throw Fault(.unsupportedEncoding, "Content-Encoding \(encoding) is not supported")
        }
        // A body that begins like JSON counts as uncompressed, because a proxy may decompress it and leave the header.
        let isJSON = request.body.first == UInt8(ascii: "{") || request.body.first == UInt8(ascii: "[")
        let isCompressed = supported.contains(encoding) && !isJSON || isGzip
        guard isCompressed else { return request.body }
        return try request.body.withUnsafeBufferPointer { expand($0, bytesMax: bytesMax) }.get()
    }

    private static func expand(_ input: UnsafeBufferPointer<UInt8>, bytesMax: Int) -> Result<[UInt8], Fault> {
        let stream = UnsafeMutablePointer<z_stream>.allocate(capacity: 1)
        let output = UnsafeMutableBufferPointer<UInt8>.allocate(capacity: bytesMax + 1)
        stream.initialize(to: z_stream())
        defer {
            inflateEnd(stream)
            stream.deallocate()
            output.deallocate()
        }
        guard crl_inflate_begin(stream) == Z_OK else { return .failure(Fault(.internalTrouble, "zlib cannot start")) }
        stream.pointee.next_in = input.baseAddress
        stream.pointee.avail_in = uInt(input.count)
        stream.pointee.next_out = output.baseAddress
        stream.pointee.avail_out = uInt(output.count)
        var status = inflate(stream, Z_FINISH)
        // Concatenated gzip files are one gzip file.
        while status == Z_STREAM_END, stream.pointee.avail_in > 0 {
            inflateReset(stream)
            status = inflate(stream, Z_FINISH)
        }
        guard stream.pointee.avail_out > 0 else {
            return .failure(Fault(.bodyTooLong, "The decompressed body exceeds the fixed limit of \(bytesMax) bytes"))
        }
        guard status == Z_STREAM_END else {
            let reason = stream.pointee.msg.map { String(cString: $0) } ?? "it is truncated"
            return .failure(Fault(.malformed, "The body cannot be decompressed: \(reason)"))
        }
        return .success(Array(output.dropLast(Int(stream.pointee.avail_out))))
    }
}
