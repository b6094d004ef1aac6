internal import CCurl
package import Codes
internal import Loops

/// Sends POST requests to one HTTP or HTTPS URL, and keeps the connections open. It follows no redirects.
///
/// Threads: any. Concurrent requests use separate connections.
package final class HTTPEndpoint: Sendable {
    package struct Response: Sendable {
        package let status: Int
        package let body: [UInt8]
    }

    private final class Download {
        var bytes: [UInt8] = []
    }

    private static let responseBytesMax: Int = 16 << 20
    static let library: Void = crl_curl_start()

    private let url: String
    private let headers: [String]
    private let caFile: String?
    private let usesProxy: Bool
    private let idle = Lock<[UnsafeMutableRawPointer]>([])

    /// Each header is `Name: value`, with no line break. `usesProxy` makes libcurl honor proxy environment variables
    /// such as `HTTPS_PROXY`.
    package init(url: String, headers: [String], caFile: String?, usesProxy: Bool) {
        Self.library
        self.url = url
        self.headers = headers + ["Expect:"]
        self.caFile = caFile
        self.usesProxy = usesProxy
    }

    deinit { idle.withLock { for handle in $0 { curl_easy_cleanup(handle) } } }

    /// Posts `body` and returns the response, whatever its status. Throws `no-answer` if the connection fails or times
    /// out, and `url-unusable` for failures that a retry cannot fix, such as a malformed URL or an untrusted
    /// certificate.
    package func post(_ body: [UInt8], timeoutMilliseconds: Int64) async throws(Fault) -> Response {
        // libcurl blocks, and a few slow requests would use up Swift's thread pool.
        let thread = LoopThread(name: "http")
        let result: Result<Response, Fault> = await withCheckedContinuation { continuation in
            thread.start { [self] in continuation.resume(returning: perform(body, timeoutMilliseconds)) }
        }
        thread.join()
        return try result.get()
    }

    private func perform(_ body: [UInt8], _ timeout: Int64) -> Result<Response, Fault> {
        guard let handle = idle.withLock({ $0.popLast() }) ?? curl_easy_init() else {
            return .failure(Fault(.internalTrouble, "libcurl cannot start"))
        }
        var lines: UnsafeMutablePointer<curl_slist>?
        for header in headers { lines = curl_slist_append(lines, header) }
        let message = UnsafeMutablePointer<CChar>.allocate(capacity: Int(CURL_ERROR_SIZE))
        message.pointee = 0
        defer {
            curl_easy_reset(handle)
            curl_slist_free_all(lines)
            message.deallocate()
            idle.withLock { $0.append(handle) }
        }
        crl_curl_text(handle, CURLOPT_URL, url)
        if let caFile { crl_curl_text(handle, CURLOPT_CAINFO, caFile) }
        if !usesProxy { crl_curl_text(handle, CURLOPT_PROXY, "") }
        crl_curl_pointer(handle, CURLOPT_HTTPHEADER, lines)
        crl_curl_pointer(handle, CURLOPT_ERRORBUFFER, message)
        crl_curl_number(handle, CURLOPT_NOSIGNAL, 1)
        crl_curl_number(handle, CURLOPT_TIMEOUT_MS, max(1, Int(timeout)))
        crl_curl_number(handle, CURLOPT_POSTFIELDSIZE, body.count)
        crl_curl_pointer(handle, CURLOPT_COPYPOSTFIELDS, body)
        let download = Download()
        crl_curl_receiver(handle, Unmanaged.passUnretained(download).toOpaque()) { data, _, count, context in
            guard let context else { return 0 }
            let download = Unmanaged<Download>.fromOpaque(context).takeUnretainedValue()
            download.bytes += UnsafeRawBufferPointer(start: data, count: count)
            return download.bytes.count <= HTTPEndpoint.responseBytesMax ? count : 0
        }
        let code = withExtendedLifetime(download) { curl_easy_perform(handle) }
        if code == CURLE_OK { return .success(Response(status: crl_curl_status(handle), body: download.bytes)) }
        let lasting: [CURLcode] = [
            CURLE_URL_MALFORMAT, CURLE_UNSUPPORTED_PROTOCOL, CURLE_PEER_FAILED_VERIFICATION, CURLE_SSL_CACERT_BADFILE,
            CURLE_WRITE_ERROR,
        ]
        let text = message.pointee == 0 ? String(cString: curl_easy_strerror(code)) : String(cString: message)
        return .failure(Fault(lasting.contains(code) ? .urlUnusable : .noAnswer, text))
    }
}
