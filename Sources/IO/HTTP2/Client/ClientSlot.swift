/// The state of one request and its response, from `ClientConnection.submit` until its stream is closed.
struct ClientSlot {
    static let notStaged = UInt64.max

    var tag: UInt64 = 0
    var inUse = false
    /// Whether the request's HEADERS frame has been encoded and passed to TLS.
    var begun = false
    /// Whether the request was cancelled and already reported as failed, although nghttp2 still holds its stream.
    var reported = false
    var streamID: Int32 = 0
    /// The response's final HTTP status, or 0 until its `:status` field has arrived.
    var status: Int32 = 0
    /// The response is complete.
    var answered = false
    /// An informational (1xx) header block is being read.
    var informational = false
    /// The final header block is complete: what follows are trailers.
    var headersDone = false
    var tooLarge = false
    var headerBytes = 0
    /// How many bytes of `body` have been handed to nghttp2.
    var bodyOffset = 0
    /// The value of `TLSChannel.staged` just after the request's last byte was staged, or `notStaged` before that.
    var endPosition = ClientSlot.notStaged
    /// The request's header template, from which its HEADERS frame is encoded. Nil while the slot is free.
    var template: RequestTemplate?
    var body: [UInt8] = []
    var headers = HeaderBlock()
    var response: [UInt8] = []
    /// The request's path and variable header values, back to back. The buffer is reused for later requests.
    var values = UnsafeMutablePointer<UInt8>.allocate(capacity: 128)
    var valuesCapacity = 128
    var lengths = InlineArray<5, Int32>(repeating: 0)

    mutating func start(tag: UInt64, template: RequestTemplate, body: [UInt8]) {
        self.tag = tag
        self.template = template
        self.body = body
        inUse = true
        begun = false
        reported = false
        status = 0
        answered = false
        informational = false
        headersDone = false
        tooLarge = false
        headerBytes = 0
        bodyOffset = 0
        endPosition = ClientSlot.notStaged
    }

    mutating func clear() {
        inUse = false
        template = nil
        body = []
        headers = HeaderBlock()
        response = []
    }

    /// Copies the request's path and variable header values into `values`, to be encoded when the request is sent.
    mutating func keepValues(_ request: borrowing ClientRequest) {
        let count = request.totalValueCount
        if count > valuesCapacity {
            values.deallocate()
            valuesCapacity = max(count, 2 * valuesCapacity)
            values = .allocate(capacity: valuesCapacity)
        }
        lengths = request.copyValues(to: values)
    }
}
