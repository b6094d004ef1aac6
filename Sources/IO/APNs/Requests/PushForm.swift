internal import CarillonDelivery
internal import CarillonHTTP2

/// A reusable request. The connection copies the path and the header values, so their arrays need not be allocated
/// again for every push.
struct PushForm {
    private static let devicePrefix = Array("/3/device/".utf8)

    /// The request as last filled in.
    private(set) var request: ClientRequest
    private let expirationSlot: Int
    private let identifierSlot: Int
    /// The index of the `apns-channel-id` header value in `request`; nil for a push to a token, which is in the path.
    private let channelSlot: Int?
    private var collapseSlot: Int?
    private var collapseID: UInt64?
    private var expirationSeconds: Int64 = -1

    /// `POST /3/device/<token>` (Docs/APNs.md 3.1). Starts carry a collapse ID.
    init(device app: APNsApp, bearer: String, priority: Int, starts: Bool = false) {
        self.init(
            app, bearer, priority, topic: app.bundleID + ".push-type.liveactivity", pushType: "liveactivity",
            collapses: starts)
    }

    /// `POST /3/device/<token>` with an ordinary notification: the topic is the bundle ID (Docs/APNs.md 3.1).
    init(alert app: APNsApp, bearer: String, priority: Int, collapses: Bool = false) {
        self.init(app, bearer, priority, topic: app.bundleID, pushType: "alert", collapses: collapses)
    }

    private init(
        _ app: APNsApp, _ bearer: String, _ priority: Int, topic: String, pushType: String, collapses: Bool = false
    ) {
        let template = RequestTemplate(
            method: "POST", authority: app.send.authority,
            fields: [
                .fixed("authorization", bearer, indexing: .never),
                .fixed("apns-topic", topic),
                .fixed("apns-push-type", pushType),
                .fixed("apns-priority", String(priority)),
                .variable("apns-expiration"),
                .variable("apns-id"),
            ] + (collapses ? [.variable("apns-collapse-id")] : []))
        collapseSlot = collapses ? 2 : nil
        request = ClientRequest(template: template, path: Self.devicePrefix)
        expirationSlot = 0
        identifierSlot = 1
        channelSlot = nil
    }

    /// `POST /4/broadcasts/apps/<bundle id>` (Docs/APNs.md 3.2).
    init(broadcast app: APNsApp, bearer: String, priority: Int) {
        let template = RequestTemplate(
            method: "POST", authority: app.broadcastEndpoint.authority,
            fields: [
                .fixed("authorization", bearer, indexing: .never),
                .fixed("apns-push-type", "liveactivity"),
                .fixed("apns-priority", String(priority)),
                .variable("apns-channel-id"),
                .variable("apns-expiration"),
                .variable("apns-request-id"),
            ])
        request = ClientRequest(template: template, path: Array("/4/broadcasts/apps/\(app.bundleID)".utf8))
        channelSlot = 0
        expirationSlot = 1
        identifierSlot = 2
    }

    /// Sets the parts of `request` that vary between pushes: destination, expiration, identifier, collapse ID and body.
    mutating func fill(
        _ item: PushItem, to destination: Destination, identifier halves: (UInt64, UInt64), body: [UInt8]
    ) {
        if item.expirationSeconds != expirationSeconds {
            // Format the header only when it changes, because consecutive requests mostly expire in the same second.
            expirationSeconds = item.expirationSeconds
            request[expirationSlot] = Array(String(max(0, expirationSeconds)).utf8)
        }
        if request[identifierSlot].isEmpty { request[identifierSlot] = RequestIdentifiers.text(halves) }
        request[identifierSlot].withUnsafeMutableBufferPointer { buffer in
            if let base = buffer.baseAddress { RequestIdentifiers.write(halves, to: base) }
        }
        if let collapseSlot, destination.kind == .ordinaryToken {
            request[collapseSlot] = item.notificationID
        } else if let collapseSlot, item.collapseID != collapseID {
            collapseID = item.collapseID
            request[collapseSlot] = Array(String(item.collapseID, radix: 16).utf8)
        }
        if let channelSlot {
            request[channelSlot] = destination.address
        } else {
            destination.withAddress { writePath($0) }
        }
        request.body = body
    }

    /// Fills in the request for this push and submits it. Returns false if the connection does not take it.
    mutating func submit(
        _ item: PushItem, to destination: Destination, identifier: (UInt64, UInt64), body: [UInt8],
        on connection: ClientConnection, tag: UInt64
    ) -> Bool {
        fill(item, to: destination, identifier: identifier, body: body)
        return connection.submit(request, tag: tag)
    }

    /// Builds a request to one token with `apns-expiration` 0, so that APNs does not store it for an offline device.
    func unstored(to token: [UInt8], identifier: [UInt8], body: [UInt8]) -> ClientRequest {
        var request = request
        request.path = Self.devicePrefix + token
        request[expirationSlot] = Array("0".utf8)
        request[identifierSlot] = identifier
        request.body = body
        return request
    }

    private mutating func writePath(_ token: UnsafeRawBufferPointer) {
        let prefix = Self.devicePrefix.count
        if request.path.count != prefix + token.count {
            request.path = Self.devicePrefix + token
            return
        }
        request.path.withUnsafeMutableBytes { path in
            UnsafeMutableRawBufferPointer(rebasing: path[prefix...]).copyMemory(from: token)
        }
    }
}

extension APNsEndpoint {
    /// The value of the `:authority` header: the host, followed by the port unless that is 443.
    var authority: String { port == 443 ? host : "\(host):\(port)" }
}
