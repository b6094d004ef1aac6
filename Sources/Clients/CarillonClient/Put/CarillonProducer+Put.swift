import Codes
public import Wire

/// The two calls with which a backend states what an activity shows (Docs/Put.md).
extension CarillonProducer {
    /// States what an activity shows now. The ack's `put` says what the call did, and whether anybody watches.
    @discardableResult
    public func put(_ request: PutRequest) async throws(Refusal) -> Ack {
        let event: Publish
        do throws(Fault) { event = try request.event() } catch { throw Refusal(error) }
        return try await publish(event)
    }

    /// Ends an activity. With `run` or `missingOK`, it also succeeds if the activity has ended already.
    @discardableResult
    public func end(_ request: EndRequest) async throws(Refusal) -> Ack {
        let event: Publish
        do throws(Fault) { event = try request.event() } catch { throw Refusal(error) }
        return try await publish(event)
    }
}
