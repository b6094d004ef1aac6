internal import CMicroHTTP

/// A response as libmicrohttpd holds it. The initializers fail if memory runs out.
struct OutgoingResponse: ~Copyable {
    private static let unknownSize: UInt64 = .max
    private static let streamBlockBytes: Int = 4096

    private let pointer: OpaquePointer

    init?(copying body: [UInt8]) {
        guard let made = crl_http_response(body, body.count) else { return nil }
        pointer = made
    }

    /// The library keeps `stream` alive until the response has ended.
    init?(reading stream: HTTPStream) {
        let made: OpaquePointer? = MHD_create_response_from_callback(
            Self.unknownSize, Self.streamBlockBytes, httpStreamRead, Unmanaged.passRetained(stream).toOpaque()
        ) { $0.map { Unmanaged<HTTPStream>.fromOpaque($0).release() } }
        guard let made else { return nil }
        pointer = made
    }

    /// A connection on which the response is queued has a reference of its own.
    deinit { MHD_destroy_response(pointer) }

    /// Adds a header field. `withCString` saves the allocation with which Swift passes a short string to C.
    func add(_ name: String, _ value: String) {
        _ = name.withCString { name in value.withCString { MHD_add_response_header(pointer, name, $0) } }
    }

    /// Returns whether the connection has accepted the response.
    func queue(status: Int, on connection: OpaquePointer) -> Bool {
        crl_http_queue(connection, UInt32(status), pointer) != 0
    }
}
