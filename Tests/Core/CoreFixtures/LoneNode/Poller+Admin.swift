import LiveActivity
import Testing
import Wire

/// An admin's commands for a bad deploy.
extension Poller {
    func pause() throws {
        try #require(try send("pause-app")?.isPaused == true)
        node.pushes = []
    }

    func resume() throws {
        try #require(try send("resume-app")?.isPaused == false)
        wait(seconds: 2)
    }

    @discardableResult func endAll(removes: Bool = false) throws -> String {
        try cluster.ask(#""cards","action":"end-all","activity":"match","remove":\#(removes)"#)
    }

    @discardableResult func reset(removes: Bool = false, skipsEnded: Bool = false) throws -> String {
        try cluster.ask(
            #""cards","action":"reset","activity":"match","remove":\#(removes),"skip_ended":\#(skipsEnded)"#)
    }

    func dispute() throws -> Dispute? { try list(#""status":"not-applied""#).first?.dispute }

    var warnings: [String] { ack?.warnings.map(\.rule) ?? [] }

    var notes: [String] { ack?.notes.map(\.rule) ?? [] }

    func list(_ filter: String) throws -> [ActivityList.Entry] {
        let document = Array(try cluster.ask(#""activities",\#(filter)"#).utf8)
        return ActivityList(try JSONValue(parsing: document.span)).activities
    }

    private func send(_ action: String) throws -> AppPause? {
        try cluster.ask(#""placement","action":"\#(action)""#)
        guard case .nodeStatus(_, let document) = node.lastResponse else { return nil }
        return AppPause(try JSONValue(parsing: document.span))
    }
}
