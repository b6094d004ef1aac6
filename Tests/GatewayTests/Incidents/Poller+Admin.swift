import LiveActivity
import Testing
import Wire

/// An admin's commands for a bad deploy.
extension Poller {
    func pause() throws {
        try #require(try cluster.ask(#""placement","action":"pause-app""#).contains(#""is_paused":true"#))
        node.pushes = []
    }

    func resume() throws {
        try #require(try cluster.ask(#""placement","action":"resume-app""#).contains(#""is_paused":false"#))
        wait(seconds: 2)
    }

    @discardableResult func endAll(removes: Bool = false) throws -> String {
        try cluster.ask(#""cards","action":"end-all","activity":"match","remove":\#(removes)"#)
    }

    func list(_ filter: String) throws -> [ActivityList.Entry] {
        let document = Array(try cluster.ask(#""activities",\#(filter)"#).utf8)
        return ActivityList(try JSONValue(parsing: document.span)).activities
    }
}
