import Foundation

#if canImport(FoundationNetworking)
    import FoundationNetworking
#endif

/// Sends requests to the phone listener with a JWT, which is kept in memory until its user is signed out.
@MainActor final class DirectConnection {
    /// The app has no JWT to give, for another reason than the network. The app is shown only the `cause`.
    struct MissingToken: Error {
        let cause: any Error
    }

    private let base: String
    private let fetchToken: @MainActor (String) async throws -> String
    private let session = URLSession(configuration: .ephemeral)
    /// By user, because a former user's sign-out can still be pending when the next one sends requests.
    private var tokens: [String: String] = [:]

    init(url: URL, app: String, token: @escaping @MainActor (String) async throws -> String) {
        base = url.absoluteString + (url.absoluteString.hasSuffix("/") ? "" : "/") + "v1/apps/\(app.pathSegment)/"
        fetchToken = token
    }

    func send(_ request: CarillonRequest) async throws -> CarillonResponse {
        // A guest's request names no user, so it may have fetched this user's JWT just before the sign-in.
        if !request.user.isEmpty { tokens[""] = nil }
        if let cached = tokens[request.user] {
            let response = try await send(request, token: cached)
            // A new JWT may also permit more, such as an order that was placed after the last one was signed.
            let needsNewToken: Bool = response.status == 401 || response.status == 403 && response.outcome == .refused
            guard needsNewToken else { return response }
        }
        let token: String
        do {
            token = try await fetchValidToken(device: request.device)
        } catch {
            if error is URLError { throw error }
            throw MissingToken(cause: error)
        }
        tokens[request.user] = token
        return try await send(request, token: token)
    }

    private func fetchValidToken(device: String) async throws -> String {
        let token = try await fetchToken(device).trimmingCharacters(in: .whitespacesAndNewlines)
        guard !token.isEmpty, token.utf8.allSatisfy({ (33...126).contains($0) }) else {
            throw CarillonError("The `token` closure returned text that is not a JWT. Check your backend's response.")
        }
        return token
    }

    private func send(_ request: CarillonRequest, token: String) async throws -> CarillonResponse {
        guard let url = URL(string: base + request.path) else { throw URLError(.badURL) }
        var message = URLRequest(url: url, cachePolicy: .reloadIgnoringLocalCacheData, timeoutInterval: 15)
        message.httpMethod = request.method
        message.httpBody = request.body
        message.setValue("Bearer \(token)", forHTTPHeaderField: "Authorization")
        if request.body != nil { message.setValue("application/json", forHTTPHeaderField: "Content-Type") }
        let (body, response) = try await session.data(for: message)
        guard let response = response as? HTTPURLResponse else { throw URLError(.badServerResponse) }
        let retryAfter = response.value(forHTTPHeaderField: "Retry-After").flatMap { TimeInterval($0) }
        var result = CarillonResponse(status: response.statusCode, body: body, retryAfter: retryAfter)
        result.isRelayed = false
        if request.path == Report.signOutPath, result.outcome == .accepted { tokens[request.user] = nil }
        return result
    }
}
