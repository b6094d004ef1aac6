import Codes
import Messaging
import Testing

/// Nodes change their keys one after the other, or all at once, and go on hearing each other.
@Suite struct MeshKeyChangeTests {
    private let directory: TemporaryDirectory

    init() throws { directory = try TemporaryDirectory() }

    /// A node at an address of its own: nobody else takes its ports while it is started again.
    private func node(_ number: Int) throws -> MeshNode {
        let endpoint = "tcp://127.0.0.\(20 + number):*"
        return try MeshNode("n\(number)", directory: directory.path, control: endpoint, data: endpoint)
    }

    /// Ends the node and starts it at the same ports, with the key that its files say.
    private func restart(_ node: inout MeshNode?) throws -> MeshNode {
        let former = try #require(node).port
        let (name, control, data) = (node?.name ?? "", former.endpoint(.control), former.endpoint(.data))
        node = nil
        let own = try Certificate.readOwn(CertificateFiles(directory: directory.path, name: name).secretPath)
        var again: MeshNode?
        // libzmq lets go of the ports a moment after they were closed.
        _ = wait {
            again = try? MeshNode(
                name, directory: directory.path, certificate: own, control: control, data: data)
            return again != nil
        }
        return try #require(again)
    }

    private func receive(_ one: MeshNode, _ two: MeshNode, _ text: String) -> Bool {
        wait(one, two) {
            one.port.sendControl(bytes(text), to: two.name)
            two.port.sendControl(bytes(text), to: one.name)
            return [one, two].allSatisfy { $0.control.contains { $0.bytes == bytes(text) } }
        }
    }

    @Test func aNodeThatStartsWithItsNextKeyIsReachedAtOnce() throws {
        let one = try node(1)
        var former: MeshNode? = try node(2)
        try one.meet(try #require(former))
        try former?.meet(one)
        #expect(receive(one, try #require(former), "before"))
        let files = CertificateFiles(directory: directory.path, name: "n2")
        #expect(try files.beginChange())
        try one.list?.reload()
        #expect(receive(one, try #require(former), "both"))
        let dialed = one.port.statistics(.control).dialed
        let two = try restart(&former)
        try two.meet(one)
        #expect(receive(one, two, "next"))
        #expect(one.port.statistics(.control).dialed == dialed + 1, "its first message tells which key it has")
        try files.finishChange()
        try one.list?.reload()
        #expect(receive(one, two, "after"))
        #expect(one.port.statistics(.control).dialed == dialed + 1, "nothing is connected anew at the end")
    }

    /// Then none of them can prove itself before it has found out which key the other one has.
    @Test func nodesThatChangeAllAtOnceFindEachOther() throws {
        var (first, second): (MeshNode?, MeshNode?) = (try node(1), try node(2))
        for name in ["n1", "n2"] {
            #expect(try CertificateFiles(directory: directory.path, name: name).beginChange())
        }
        let (one, two) = (try restart(&first), try restart(&second))
        try one.meet(two)
        try two.meet(one)
        #expect(receive(one, two, "next"))
    }
}
