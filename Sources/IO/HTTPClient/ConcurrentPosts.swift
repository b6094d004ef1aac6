internal import CCurl
internal import Codes
package import Loops

/// Where `ConcurrentPosts` sends its requests.
package struct PostTarget: Sendable {
    fileprivate let url: String
    fileprivate let caFile: String
    fileprivate let timeoutMilliseconds: Int
    /// The proxy's URL, including any credentials. Empty for a direct connection.
    fileprivate var proxy: String = ""

    /// `caFile` is the path of a PEM file of trusted authorities, or empty to use the system's.
    package init(url: String, caFile: String, timeoutMilliseconds: Int) {
        HTTPEndpoint.library
        self.url = url
        self.caFile = caFile
        self.timeoutMilliseconds = timeoutMilliseconds
    }

    /// Sends requests through an HTTP proxy. `credentials` are `USER:PASSWORD`, not percent-encoded.
    package mutating func useProxy(host: String, port: UInt16, credentials: [UInt8]?) {
        // curl splits the credentials at their first colon, so colons stay.
        let escaped: String? = credentials.map {
            PercentCoding.encode($0) { PercentCoding.isUnreserved($0) || $0 == UInt8(ascii: ":") }
        }
        let login: String = escaped.map { $0 + "@" } ?? ""
        proxy = "http://" + login + Endpoint(host: host, port: Int(port)).authority
    }
}

/// How a request ended.
package struct PostResult: Sendable {
    /// The HTTP status, or 0 if there was no response.
    package let status: Int
    /// The `Retry-After` header, or 0 if there was none.
    package let retryAfterSeconds: Int
    /// The status or error in words, for the log. It quotes neither the URL nor the response.
    package let summary: String
}

/// Runs POST requests concurrently over reused connections. It follows no redirects, ignores proxy environment
/// variables such as `HTTPS_PROXY`, and discards response bodies.
///
/// Threads: use it from one thread only.
package final class ConcurrentPosts<Tag> {
    private struct Transfer {
        let tag: Tag
        let headers: UnsafeMutablePointer<curl_slist>?
        let startedAt: Int64
    }

    private let target: PostTarget
    private let multi: UnsafeMutableRawPointer? = curl_multi_init()
    private var transfers: [UnsafeMutableRawPointer: Transfer] = [:]
    private var finished: [(tag: Tag, result: PostResult)] = []

    package init(_ target: PostTarget) { self.target = target }

    deinit {
        for handle in Array(transfers.keys) { remove(handle) }
        curl_multi_cleanup(multi)
    }

    /// The number of started requests whose results `wait` has not returned yet.
    package var count: Int { transfers.count + finished.count }
    /// When the oldest running request began, in milliseconds since boot.
    package var oldestStart: Int64? { transfers.values.map(\.startedAt).min() }

    /// Starts a POST of `body`, whose result `wait` returns with `tag`. Each header is `Name: value`, with no line
    /// break.
    package func start(_ body: [UInt8], headers: [String], tag: Tag) {
        guard let handle = target.makeHandle() else { return failToStart(tag) }
        var lines: UnsafeMutablePointer<curl_slist>?
        for header in headers + ["Expect:"] { lines = curl_slist_append(lines, header) }
        crl_curl_pointer(handle, CURLOPT_HTTPHEADER, lines)
        crl_curl_number(handle, CURLOPT_POSTFIELDSIZE, body.count)
        crl_curl_pointer(handle, CURLOPT_COPYPOSTFIELDS, body)
        transfers[handle] = Transfer(tag: tag, headers: lines, startedAt: Clock.bootMilliseconds())
        guard curl_multi_add_handle(multi, handle) != CURLM_OK else { return }
        remove(handle)
        failToStart(tag)
    }

    /// Waits up to `milliseconds` for network activity or `wakeup`, clears `wakeup`, and returns the finished requests.
    package func wait(milliseconds: Int64, wakeup: Wakeup) -> [(tag: Tag, result: PostResult)] {
        let timeout: Int64 = finished.isEmpty ? max(0, milliseconds) : 0
        var extra = curl_waitfd(fd: wakeup.descriptor, events: Int16(CURL_WAIT_POLLIN), revents: 0)
        if curl_multi_poll(multi, &extra, 1, Int32(clamping: timeout), nil) != CURLM_OK {
            wakeup.wait(milliseconds: timeout)
        }
        wakeup.clear()
        var unused: Int32 = 0
        curl_multi_perform(multi, &unused)
        while let message = curl_multi_info_read(multi, &unused)?.pointee {
            guard let handle = message.easy_handle, let transfer = transfers[handle] else { continue }
            finished.append((transfer.tag, result(of: handle, message.data.result)))
            remove(handle)
        }
        defer { finished = [] }
        return finished
    }

    private func result(of handle: UnsafeMutableRawPointer, _ code: CURLcode) -> PostResult {
        let status: Int = crl_curl_status(handle)
        let proxyStatus: Int = crl_curl_proxy_status(handle)
        // A final HTTP status counts as the result, even if the transfer failed later, while reading the body.
        guard status < 200 else {
            return PostResult(
                status: status, retryAfterSeconds: crl_curl_retry_after(handle), summary: "HTTP \(status)")
        }
        let summary: String =
            proxyStatus >= 300 ? "HTTP \(proxyStatus) from the proxy" : String(cString: curl_easy_strerror(code))
        return PostResult(status: 0, retryAfterSeconds: 0, summary: summary)
    }

    private func failToStart(_ tag: Tag) {
        finished.append((tag, PostResult(status: 0, retryAfterSeconds: 0, summary: "libcurl cannot start a request")))
    }

    private func remove(_ handle: UnsafeMutableRawPointer) {
        curl_multi_remove_handle(multi, handle)
        curl_easy_cleanup(handle)
        curl_slist_free_all(transfers.removeValue(forKey: handle)?.headers)
    }
}

extension PostTarget {
    fileprivate func makeHandle() -> UnsafeMutableRawPointer? {
        guard let handle = curl_easy_init() else { return nil }
        crl_curl_text(handle, CURLOPT_URL, url)
        crl_curl_text(handle, CURLOPT_PROXY, proxy)
        crl_curl_text(handle, CURLOPT_NOPROXY, "")
        if !caFile.isEmpty { crl_curl_text(handle, CURLOPT_CAINFO, caFile) }
        crl_curl_number(handle, CURLOPT_NOSIGNAL, 1)
        crl_curl_number(handle, CURLOPT_TIMEOUT_MS, timeoutMilliseconds)
        crl_curl_receiver(handle, nil) { _, _, count, _ in count }
        return handle
    }
}
